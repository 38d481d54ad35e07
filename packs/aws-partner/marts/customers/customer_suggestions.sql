-- Compares each name with the three before it in alphabetical order, which avoids comparing all pairs.
WITH names AS (
  SELECT customer_id, customer_name,
         regexp_replace(trim(regexp_replace(replace(lower(customer_name), '.', ''), '[^[:alnum:]]+', ' ', 'g')),
           '^the |( (inc|incorporated|corp|corporation|co|company|llc|llp|ltd|limited|plc|pty|gmbh|ag|kg|sa|sas|bv|nv|ab|kk))+$', '', 'g') AS words
  FROM gold.customer_mart
  WHERE customer_name <> customer_id
), numbered AS (
  SELECT *, row_number() OVER (ORDER BY replace(words, ' ', ''), customer_id) AS n FROM names WHERE words <> ''
), pairs AS (
  SELECT a.customer_id, a.customer_name, b.customer_id AS similar_customer_id, b.customer_name AS similar_customer_name,
         1 - levenshtein(a.words, b.words)::double / greatest(length(a.words), length(b.words)) AS similarity,
         starts_with(a.words, b.words || ' ') AS is_longer_form
  FROM (SELECT *, unnest(range(n - 3, n)) AS earlier FROM numbered) a
  JOIN numbered b ON b.n = a.earlier
)
SELECT customer_id, customer_name, similar_customer_id, similar_customer_name, similarity
FROM pairs
WHERE similarity >= 0.8 OR is_longer_form
