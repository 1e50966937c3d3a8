CREATE TABLE stock (sku text PRIMARY KEY, available int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, sku text NOT NULL, status text NOT NULL DEFAULT 'new');
CREATE TABLE events (order_id int NOT NULL, kind text NOT NULL);
CREATE TABLE failed_jobs (order_id int NOT NULL, reason text NOT NULL);
INSERT INTO stock VALUES ('mug', 10);
