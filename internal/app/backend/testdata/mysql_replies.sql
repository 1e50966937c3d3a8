CREATE DATABASE shop; USE shop;
CREATE TABLE counter (id int PRIMARY KEY, last bigint NOT NULL);
INSERT INTO counter VALUES (1, 100), (2, 100);
CREATE TABLE people (id int AUTO_INCREMENT PRIMARY KEY, name varchar(9) NOT NULL, n int NOT NULL DEFAULT 0, UNIQUE (name));
CREATE TABLE pairs (id int PRIMARY KEY, name varchar(9) NOT NULL, body text);
CREATE TABLE parents (id int PRIMARY KEY, n int);
CREATE TABLE children (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES parents (id) ON DELETE CASCADE);
CREATE TABLE audited (id int PRIMARY KEY, n int);
INSERT INTO audited VALUES (1, 0), (2, 0), (3, 0);
CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW REPLACE INTO pairs VALUES (9, 'audit', NULL);
CREATE TABLE plain (id int PRIMARY KEY, n int) ENGINE = MyISAM;
CREATE TABLE odd (id int PRIMARY KEY, at datetime, ts timestamp NULL, b blob, f float, e enum('a'), t text CHARSET latin1,
  j json, g point, bits bit(64), u bigint unsigned, twice int AS (id * 2));
CREATE VIEW counted AS SELECT * FROM counter;
CREATE FUNCTION next_ticket() RETURNS int DETERMINISTIC BEGIN
  UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 1;
  RETURN LAST_INSERT_ID();
END;
CREATE PROCEDURE draw() BEGIN
  UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 1;
  SELECT LAST_INSERT_ID(), ROW_COUNT();
END;
CREATE PROCEDURE store() BEGIN
  REPLACE INTO pairs VALUES (1, 'a', NULL);
  SET @changed = ROW_COUNT();
  UPDATE counter SET last = last + 1;
  SELECT @changed, ROW_COUNT();
END
-- The statements.
UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 1
UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 2
? UPDATE counter SET last = LAST_INSERT_ID(last + 70000) WHERE id = 1
UPDATE counter SET last = LAST_INSERT_ID(last + 1)
UPDATE counter SET last = LAST_INSERT_ID(last) WHERE id = 1
UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 9
UPDATE counter SET last = IF(id = 9, LAST_INSERT_ID(last + 1), last + 1) WHERE id = 1
UPDATE counted SET last = LAST_INSERT_ID(last + 1) WHERE id = 1; UPDATE counter SET last = last + 1; SELECT 1
UPDATE counter, audited SET last = LAST_INSERT_ID(last + 1) WHERE counter.id = 1 AND audited.id = 1
UPDATE counter SET last = LAST_INSERT_ID(last + 1), id = 3
UPDATE counter SET last = last + 1
PREPARE draw FROM 'UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 1'; EXECUTE draw
INSERT INTO counter VALUES (4, LAST_INSERT_ID(1)) ON DUPLICATE KEY UPDATE last = LAST_INSERT_ID(last + 1)
INSERT INTO counter VALUES (4, LAST_INSERT_ID(1)) ON DUPLICATE KEY UPDATE last = LAST_INSERT_ID(last + 1)
REPLACE INTO counter VALUES (4, LAST_INSERT_ID(7))
INSERT INTO counter SELECT 5, LAST_INSERT_ID(8)
DELETE FROM counter WHERE id = 5 AND LAST_INSERT_ID(last + 1)
INSERT INTO parents VALUES (1, next_ticket())
SELECT next_ticket()
DO next_ticket()
CALL draw()
UPDATE audited SET n = LAST_INSERT_ID(n + 5)
UPDATE audited SET n = n + 1

INSERT INTO people (name) VALUES ('a'), ('b')
INSERT INTO people (name, n) VALUES ('c', LAST_INSERT_ID(50))
INSERT INTO people (id, name) VALUES (20, 'd')
INSERT INTO people (id, name, n) VALUES (21, 'e', LAST_INSERT_ID(51))
INSERT INTO people (name) VALUES ('a') ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)
INSERT INTO people (name) VALUES ('b') ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id), n = n + 1
INSERT INTO people (name) VALUES ('b') ON DUPLICATE KEY UPDATE n = n + 1
INSERT INTO people (name) VALUES ('b') ON DUPLICATE KEY UPDATE n = n
INSERT IGNORE INTO people (name) VALUES ('a'), ('f')
INSERT INTO people (name) VALUES ('a')
INSERT INTO people (name) VALUES ('g') RETURNING id, name
DELETE FROM people WHERE name = 'g' RETURNING id

INSERT INTO pairs VALUES (1, 'a', NULL), (2, 'b', 'text')
REPLACE INTO pairs VALUES (1, 'a', NULL)
? REPLACE INTO pairs VALUES (2, 'b', 'text')
REPLACE INTO pairs VALUES (2, 'B', 'text')
REPLACE INTO pairs VALUES (1, 'a', NULL), (2, 'b', 'text'), (3, 'c', NULL)
REPLACE INTO pairs SELECT id + 100, 'x', NULL FROM (WITH RECURSIVE s (id) AS (SELECT 1 UNION SELECT id + 1 FROM s WHERE id < 130) SELECT id FROM s) s
REPLACE INTO pairs SELECT * FROM pairs
REPLACE INTO pairs VALUES (1, 'a', NULL), (2, NULL, NULL)
BEGIN; DELETE FROM pairs WHERE id = 1; INSERT INTO pairs VALUES (1, 'a', NULL); REPLACE INTO pairs VALUES (1, 'a', NULL); COMMIT
REPLACE INTO people VALUES (20, 'd', 0)
REPLACE INTO parents SELECT * FROM parents
REPLACE INTO plain VALUES (1, 1); REPLACE INTO plain VALUES (1, 1)
REPLACE INTO audited SELECT * FROM audited; SHOW WARNINGS
REPLACE INTO audited SELECT * FROM audited
-- MariaDB adds up the counts of a procedure's statements.
CALL store() -- not on MariaDB

-- After this error, MariaDB lists a second condition, "Unknown error", unless the table has a trigger.
INSERT INTO people (name) VALUES (NULL) -- only the reply
UPDATE pairs STRAIGHT_JOIN people ON pairs.id = people.id SET people.n = people.n + 1, pairs.body = 'one'
-- In a table with a trigger, MariaDB would store the empty string here. holdfast's error has another text.
UPDATE pairs STRAIGHT_JOIN people ON pairs.id = people.id SET people.name = NULL -- not on MariaDB -- only the reply
UPDATE people SET name = 'A' WHERE id = 1
UPDATE pairs SET name = NULL WHERE id = 1
UPDATE people JOIN pairs ON pairs.id = people.id SET people.n = people.n + 1, pairs.body = 'two'
INSERT IGNORE INTO people (name) VALUES (NULL)
UPDATE pairs STRAIGHT_JOIN people ON pairs.id = people.id SET people.n = people.n + 1, pairs.body = 'three'
UPDATE IGNORE pairs SET name = NULL WHERE id = 2
UPDATE people JOIN pairs ON pairs.id = people.id SET people.n = people.n + 1, pairs.body = 'four'
INSERT INTO people (n) VALUES (1)
INSERT INTO people (n) SELECT 1
INSERT INTO people (name) SELECT NULL
UPDATE people, pairs SET people.name = NULL, pairs.name = NULL WHERE pairs.id = people.id
INSERT INTO people (name) VALUES ('far too long')
INSERT IGNORE INTO people (name) VALUES ('far too long'); SHOW WARNINGS
DELETE people, pairs FROM people JOIN pairs ON pairs.id = people.id WHERE people.id = 2
SELECT * FROM people ORDER BY id

INSERT INTO children VALUES (1, 1), (2, 1)
INSERT INTO children VALUES (3, 7)
DELETE FROM parents
DELETE FROM plain WHERE n = 1
TRUNCATE children

SET sql_mode = ''
INSERT INTO pairs (id) VALUES (50)
INSERT INTO pairs (id, name) VALUES (51, NULL) -- only the reply
INSERT INTO pairs (id, name) VALUES (52, NULL), (53, 'far too long')
INSERT INTO pairs (id) SELECT 54
INSERT INTO pairs (id) VALUES (54) ON DUPLICATE KEY UPDATE body = 'x'
UPDATE pairs SET name = NULL WHERE id IN (1, 3)
INSERT INTO odd (id, at, ts, b, f, e, t, j, g, bits, u) VALUES (1, 0, 0, 0xff, 1e38, 'z', 0x81, '[1]', POINT(1, 2), ~0, ~0); SHOW WARNINGS
UPDATE odd SET at = '2026-02-00', f = 'x'; SHOW WARNINGS
SET sql_mode = DEFAULT
UPDATE odd SET id = 2
DELETE FROM odd

LOCK TABLES counter WRITE; UPDATE counter SET last = LAST_INSERT_ID(last + 1) WHERE id = 1; UNLOCK TABLES
START TRANSACTION READ ONLY; UPDATE counter SET last = 0
ROLLBACK
XA START 'x'; UPDATE counter SET last = 0; XA END 'x'; XA PREPARE 'x'; XA ROLLBACK 'x'
CREATE TABLE fresh (id int PRIMARY KEY, n int)
INSERT INTO fresh VALUES (1, LAST_INSERT_ID(3))
ALTER TABLE fresh DROP n; UPDATE fresh SET id = 2
DROP TABLE fresh
