CREATE SCHEMA replies; SET search_path = replies;
CREATE TABLE people (id serial PRIMARY KEY, name text NOT NULL UNIQUE, n int DEFAULT 0 CHECK (n >= 0), doc json);
CREATE TABLE notes (id int PRIMARY KEY, author int REFERENCES people ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE parts (a int, b int) PARTITION BY LIST (a);
CREATE TABLE one PARTITION OF parts FOR VALUES IN (1);
CREATE TABLE two PARTITION OF parts FOR VALUES IN (2);
CREATE VIEW named AS SELECT id, name FROM people;
CREATE FUNCTION bump() RETURNS int LANGUAGE plpgsql AS $$
DECLARE changed int;
BEGIN
  UPDATE people SET n = n + 1;
  GET DIAGNOSTICS changed = ROW_COUNT;
  RAISE NOTICE 'found: %, depth: %', FOUND, pg_trigger_depth();
  RETURN changed;
END $$
-- The statements.
INSERT INTO people (name) VALUES ('a'), ('b') RETURNING *
SELECT lastval(), currval('people_id_seq')
? INSERT INTO people (name) VALUES ('c') RETURNING id
INSERT INTO people (name) VALUES ('a')
? INSERT INTO people (name) VALUES (NULL)
INSERT INTO people (name) VALUES ('a'), ('d') ON CONFLICT DO NOTHING
INSERT INTO people (name) VALUES ('a'), ('e') ON CONFLICT (name) DO UPDATE SET n = 1 RETURNING id, xmax = 0
UPDATE people SET n = n - 1
UPDATE people SET n = n WHERE id = 1
UPDATE people SET doc = concat('["\u0000"', repeat(' ', 2000), ']')::json WHERE id = 1
UPDATE named SET name = 'z' WHERE id = 2 RETURNING name
MERGE INTO people USING (VALUES ('a'), ('f')) AS v (name) ON people.name = v.name WHEN MATCHED THEN UPDATE SET n = 5 WHEN NOT MATCHED THEN INSERT (name) VALUES (v.name)
WITH moved AS (UPDATE people SET n = n + 1 RETURNING id) INSERT INTO notes SELECT id, id FROM moved
SELECT bump()
? INSERT INTO notes VALUES (90, 90)
DELETE FROM people WHERE id = 1 RETURNING name
COPY (DELETE FROM notes WHERE id = 2 RETURNING id) TO STDOUT
INSERT INTO parts SELECT 1, generate_series(1, 300)
UPDATE parts SET a = 2 WHERE b < 3 RETURNING tableoid::regclass, b
TRUNCATE parts

BEGIN; UPDATE people SET n = 0; SAVEPOINT a; UPDATE people SET n = -1
ROLLBACK TO a; UPDATE people SET n = 2; COMMIT
DO $$ BEGIN UPDATE people SET n = 3; COMMIT; UPDATE people SET n = 4; ROLLBACK; END $$
DO $$ BEGIN UPDATE people SET n = 5; PERFORM 1 / 0; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END $$
BEGIN; UPDATE people SET n = n + 1; ALTER TABLE people ADD extra int; TRUNCATE one; ROLLBACK
BEGIN READ ONLY; UPDATE people SET n = 1
COMMIT
SELECT id, name, n FROM people ORDER BY id

CREATE TABLE fresh AS SELECT 1 AS a
CREATE UNIQUE INDEX ON fresh (a)
ALTER TABLE fresh ALTER a TYPE bigint, ADD b int
ALTER TABLE fresh DISABLE TRIGGER ALL; UPDATE fresh SET b = 1; ALTER TABLE fresh ENABLE TRIGGER ALL
CREATE TABLE similar_one (LIKE fresh INCLUDING ALL)
SELECT count(*) FROM information_schema.triggers WHERE trigger_schema = 'replies'
DROP TABLE fresh
SET client_min_messages = log; SET DateStyle = German; UPDATE people SET n = 9
