CREATE TABLE payment (order_id INT NOT NULL);

-- For @Locked(fenced = true): the newest fencing token of each lock.
CREATE TABLE holdfast_fence (resource VARCHAR(512) NOT NULL PRIMARY KEY, token BIGINT NOT NULL);
