CREATE TABLE reminders (appointment int PRIMARY KEY, status text NOT NULL DEFAULT 'pending');
