CREATE DATABASE sale;
USE sale;

CREATE TABLE coupon (id bigint PRIMARY KEY, stock int NOT NULL);
CREATE TABLE purchase (id bigint AUTO_INCREMENT PRIMARY KEY, coupon_id bigint NOT NULL);
CREATE TABLE delivery (id bigint AUTO_INCREMENT PRIMARY KEY, due datetime NOT NULL);
CREATE TABLE restock (due datetime PRIMARY KEY);

INSERT INTO coupon VALUES (1, 1);
