"""A table with the types that only a database declares, and queries that depend on them."""

TRIP = r"""CREATE DOMAIN fare AS numeric(6, 2);
    CREATE TYPE seat AS ENUM ('window', 'crew''s, "rear"', 'aisle');
    CREATE TABLE trip (
        id int PRIMARY KEY, crew smallint, gate char(5), label varchar(9), weight numeric,
        leaves timestamp, boards time, takes interval, stops text[], loads int[], fares fare[],
        shares numeric[], speeds float8[], checks bool[], days date[], seen timestamptz[],
        slots timestamp[], calls time[], legs interval[], seats seat[],
        place seat, ticket uuid, bags uuid[], meal jsonb);
    INSERT INTO trip VALUES
        (1, 2, 'B7', 'B7 ', 12345678.125, '2026-03-29 02:30', '06:05:00.000001', '1 mon',
         ARRAY['Oslo', 'a,b', 'NULL', NULL, '', ' "\{'], '{3,NULL,-1}', '{9.50}', '{0.125}',
         '{1e-7}', '{t,f}', '{2024-02-29}', '{"2026-01-01 10:00+02"}', '{"2026-01-01 10:00"}',
         '{23:59:59}', '{"-1 day +0.5 sec",NULL}', '{aisle}'),
        (2, 5, ' C 12', 'x', 0.5, '0099-12-31 23:59:59.999999', '00:00', '40 days -00:00:00.25',
         '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}');
    INSERT INTO trip (id, crew, gate, takes)
        VALUES (3, 4, '', '720 hours'), (4, NULL, NULL, NULL);
    UPDATE trip SET place = (enum_range(NULL::seat))[id], ticket = md5(id::text)::uuid,
        bags = ARRAY[md5(gate)::uuid], meal = jsonb_build_object('courses', ARRAY[id, crew])"""

CHANGES = """INSERT INTO trip SELECT (jsonb_populate_record(t, jsonb_build_object('id', id + 10))).*
        FROM trip t;
    UPDATE trip SET takes = takes + '1 microsecond' WHERE id = 2;
    UPDATE trip SET loads[1] = 8 WHERE id = 1;
    DELETE FROM trip WHERE id = 4"""

# psycopg returns an array of a domain as text, hence the cast.
COLUMNS = """id, crew, gate, label, weight, leaves, boards, takes, stops, loads, shares, speeds,
    fares::numeric(6, 2)[], checks, days, seen, slots, calls, legs, ticket, bags, meal"""

QUERIES = [
    f"SELECT {COLUMNS} FROM trip",
    "SELECT id, gate = 'B7', gate = 'B7 ', gate IN ('B7  ', ' '), gate = label FROM trip",
    "SELECT id, gate LIKE 'B7', gate LIKE 'B7___', gate ~ '7$', length(gate) FROM trip",
    "SELECT id, gate || '.', concat(gate, '.'), octet_length(gate), gate::text FROM trip",
    "SELECT gate, count(*) FROM (SELECT gate FROM trip) t WHERE gate <> '  ' GROUP BY gate",
    "SELECT id FROM trip WHERE gate = ANY (ARRAY['B7', 'A1'])",
    "SELECT id, gate <> ALL ('{\"B7 \"}'), gate = 'B7 '::varchar FROM trip",
    "SELECT id, coalesce(gate, 'B7 ') = 'B7  ', CASE WHEN id > 1 THEN gate END FROM trip",
    "SELECT id, meal::text FROM trip WHERE ticket = 'C4CA4238A0B923820DCC509A6F75849B'",
    "SELECT id, place > 'window', rank() OVER (ORDER BY place) FROM trip",
    "SELECT min(place)::text, max(place)::text, array_agg(id ORDER BY place, id) FROM trip",
    "SELECT sum(id) FROM trip GROUP BY place ORDER BY place LIMIT 1",
    "SELECT DISTINCT ON (place) id FROM trip ORDER BY place, id LIMIT 1",
    "SELECT id, weight * weight * 1.5, weight || ' kg' FROM trip",
    "SELECT sum(crew) / 4, sum(id) / 4 FROM trip",
    "SELECT id FROM trip WHERE takes > '35 days'",
    "SELECT id FROM trip WHERE takes = '30 days'",
    "SELECT min(takes), max(takes), sum(takes), count(DISTINCT takes) FROM trip",
    "SELECT id, leaves + takes, boards + takes, extract(epoch FROM takes), takes::text FROM trip",
    "SELECT id, leaves AT TIME ZONE 'Asia/Tokyo', leaves::date + boards FROM trip WHERE id = 1",
    "SELECT id FROM trip WHERE leaves = '2026-03-29 02:30' AND boards BETWEEN '06:00' AND '07:00'",
    "SELECT id, extract(hour FROM leaves), leaves::text, boards::text FROM trip",
    "SELECT id FROM trip WHERE 'a,b' = ANY (stops) AND loads @> '{-1}' AND 'aisle' = ANY (seats)",
    "SELECT id, cardinality(stops), legs[1], fares[1] * 2, stops::text FROM trip",
    "SELECT id, sum(n) FROM trip, unnest(loads) n GROUP BY id",
]
