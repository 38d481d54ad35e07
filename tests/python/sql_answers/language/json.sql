-- JSON functions, operators and aggregates.
SELECT '{"b":1,"aa":[1,2.50,1e2],"a":"\u00e9","b":2}'::jsonb
SELECT json '{"b":1,  "a":2}'
SELECT to_json(kind), to_json(n), to_json(price), to_json(ok), to_json(day), to_json(at), to_json(at - day) FROM item
SELECT to_jsonb(ARRAY[n, 1]) FROM item
SELECT array_to_json(ARRAY[kind]) FROM item
SELECT row_to_json(row(id+1, kind)) FROM item
SELECT row_to_json((id+1, kind)) FROM item
SELECT json_agg(kind ORDER BY id) FROM item
SELECT jsonb_agg(DISTINCT n) FROM item
SELECT json_agg(n ORDER BY id) FILTER (WHERE ok) FROM item
SELECT coalesce(json_agg(n) FILTER (WHERE false), '[]') FROM item
SELECT json_agg(n) OVER (ORDER BY id) FROM item
SELECT json_object_agg(id, kind ORDER BY id) FROM item
SELECT jsonb_object_agg(id, price) FROM item
SELECT json_build_object('a', id, 'b', json_build_array(kind, NULL, 1.50), 'c', '{"x":1}') FROM item
SELECT jsonb_build_object('zz', id, 'b', jsonb_build_object()) FROM item
SELECT json_agg(json_build_object('k', kind) ORDER BY id) FROM item
SELECT json_build_object('all', json_agg(id ORDER BY id), 'n', count(*)) FROM item
SELECT json_build_object('t', to_json(kind)::text) FROM item
SELECT json_object('{a,1,b,2}')
SELECT jsonb_object(ARRAY['a'], ARRAY[kind]) FROM item
SELECT jsonb_typeof(to_jsonb(n)), json_typeof('[1]') FROM item
SELECT jsonb_pretty('{"a":[1,{"b":null}],"c":{},"d":[]}')
SELECT json_strip_nulls('{"b":null,"a":[null,{"c":null}]}'), jsonb_strip_nulls('{"b":1,"a":null}')
SELECT '[1,"b",3]'::jsonb -> -1, '[1,"b",3]'::json ->> -2
SELECT '[1,2,3]'::jsonb ->> id::int FROM item
SELECT '{"bolt":1}'::jsonb -> kind FROM item
SELECT '{"a":{"1":[5,6]}}'::jsonb #> '{a,1,-1}'
SELECT '{"bolt":{"b":"x"}}'::jsonb #>> ARRAY[kind, 'b'] = 'x' FROM item
SELECT to_json(kind) #>> '{}' FROM item
SELECT json_extract_path_text('{"a":[5,6]}', 'a', '1')
SELECT '{"a":1,"b":[1,2,{"c":3}]}'::jsonb @> '{"b":[{"c":3.0},1]}', '[1,[2]]'::jsonb @> '[2]', '["a"]'::jsonb @> '"a"'
SELECT to_jsonb(n) <@ '[3,7]' FROM item
SELECT '{"bolt":1}'::jsonb ? kind, '["cog"]'::jsonb ?| ARRAY[kind, 'x'], '{"a":1,"b":2}'::jsonb ?& '{a,b}' FROM item
SELECT '{"a":1}'::jsonb || jsonb_build_object('b', id) || '{"a":2}' FROM item
SELECT '[1]'::jsonb || to_jsonb(n) FROM item
SELECT '{"bolt":1,"b":2}'::jsonb - kind, '[1,2]'::jsonb - 0, '{"a":1,"b":2}'::jsonb - ARRAY['a', 'b'] FROM item
SELECT '{"a":[1,2]}'::jsonb #- '{a,0}'
SELECT jsonb_set('{"a":[1]}', '{a,5}', to_jsonb(n)), jsonb_set('{"a":1}', '{b}', '2', false), jsonb_insert('[1,2]', '{0}', '"x"', true) FROM item
SELECT '{"a":1,"b":2}'::jsonb = '{"b":2,"a":1.0}'
SELECT to_jsonb(n) > '5' FROM item
SELECT to_jsonb(kind) IN ('"bolt"') FROM item
SELECT (to_jsonb(n))::int + 1 FROM item
SELECT ('{"a":true}'::jsonb -> 'a')::boolean
SELECT ('{"a":{"b":1}}'::jsonb)['a']['b']
SELECT ('[1,2]'::jsonb)[0]
SELECT jsonb_array_length('[1,2]')
SELECT jsonb_array_elements('[1,{"a":2}]')
SELECT json_array_elements_text('["a",null]')
SELECT jsonb_array_elements('[{"a":2}]') ->> 'a'
SELECT jsonb_object_keys('{"a":1,"b":2}')
SELECT json_object_keys('{"a":1,"b":2}')
SELECT (jsonb_each('{"a":1,"b":2}')).key
SELECT '{"a":null}'::jsonb -> 'a', '{"a":null}'::jsonb ->> 'a'
SELECT '{"a":"x"}'::jsonb ->> 'a' || 'y' LIKE 'x%'
SELECT id FROM item ORDER BY to_jsonb(price - 1), id
SELECT row_to_json(i) FROM item i
SELECT to_jsonb(item) - 'at' FROM item
SELECT to_json(i.*) FROM item i
SELECT json_agg(t) FROM (SELECT id, kind FROM item ORDER BY id DESC) t
SELECT json_agg(t ORDER BY kind) AS t FROM (SELECT kind, count(*), round(avg(n), 1) FROM item GROUP BY kind) t
SELECT array_to_json(array_agg(row_to_json(t) ORDER BY id)) FROM (SELECT id, json_build_array(n) AS j FROM item) t
SELECT a.id, json_agg(b ORDER BY b.id) FROM item a LEFT JOIN (SELECT id, n FROM item) b ON b.n = a.id GROUP BY a.id
SELECT json_build_object('id', id, 'same', (SELECT json_agg(b.id ORDER BY b.id) FROM item b WHERE b.kind=a.kind)) FROM item a
WITH j AS (SELECT kind, jsonb_agg(id ORDER BY id) AS ids FROM item GROUP BY kind) SELECT jsonb_build_object('a', a.ids, 'b', b.ids) FROM j a JOIN j b USING (kind)
SELECT * FROM json_each('{"a":1,"b":"x"}')
SELECT id, e.key, value FROM item i, jsonb_each_text(to_jsonb(i)) e
SELECT e ->> 'a', e.value FROM jsonb_array_elements('[{"a":1}]') e
SELECT e, count(*) FROM item, jsonb_array_elements_text(jsonb_build_array(kind, n)) e GROUP BY e ORDER BY e
SELECT * FROM jsonb_array_elements('[4,5]') WITH ORDINALITY
SELECT id, k FROM item CROSS JOIN LATERAL json_object_keys(json_build_object(id, 1)) k
SELECT * FROM jsonb_to_recordset('[{"a":1,"b":"x","c":[1]},{"a":2}]') AS t(a int, b text, c int[])
SELECT id, r.a FROM item, json_to_record(json_build_object('a', day)) r(a date)
