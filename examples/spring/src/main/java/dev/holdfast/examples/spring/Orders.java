package dev.holdfast.examples.spring;

import dev.holdfast.spring.Locked;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Pays orders. Reading whether an order is paid and paying it belong together, so only one instance may do both. */
@Service
public class Orders {

    private final JdbcTemplate database;
    private final Gateway gateway;
    private final Journal journal;

    Orders(JdbcTemplate database, Gateway gateway, Journal journal) {
        this.database = database;
        this.gateway = gateway;
        this.journal = journal;
    }

    /**
     * Pays the order unless it is paid. All instances get all orders, and often at the same moment.
     *
     * <p>The lock keeps concurrent calls apart, and the fence rejects an instance that lost it during a pause. Neither makes the
     * charge and its record atomic. If the transaction fails after the charge,
     * the next call charges again. With a real gateway, send the order's id as its idempotency key.
     */
    @Locked(value = "order:#{#id}", fenced = true)
    @Transactional
    public void pay(int id) {
        if (!database.queryForList("select order_id from payment where order_id = ?", id)
                .isEmpty()) return;
        gateway.charge(id);
        database.update("insert into payment values (?)", id);
        journal.did("orders paid", "paid order " + id);
    }
}
