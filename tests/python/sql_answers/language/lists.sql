-- Integers that are derived from stored lists.
SELECT id FROM tagged WHERE array_position(tags, 'eu') * 0.1 > 0.3
SELECT id, cardinality(tags) * 0.1 = 0.3, length(tags[1]) * 0.1 = 0.3 FROM tagged
