CREATE TABLE cards (code text PRIMARY KEY, balance int NOT NULL, active boolean NOT NULL DEFAULT true);
CREATE TABLE redemptions (id serial PRIMARY KEY, code text NOT NULL, amount int NOT NULL, at timestamptz DEFAULT now());
INSERT INTO cards VALUES ('XMAS', 50);
