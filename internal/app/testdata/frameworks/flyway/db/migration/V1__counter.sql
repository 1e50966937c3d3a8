CREATE TABLE counter (id serial PRIMARY KEY, n int, created timestamptz DEFAULT now());
INSERT INTO counter (n) VALUES (0);
