/**
 * Payments from Kafka, applied in their order and once, whatever fails: the code of docs/integrations/kafka.md.
 *
 * <p>The recipe also survives a database outage, producer retries, and a paused consumer that writes after it has lost
 * its partition. It needs no fencing token, because the database rejects a sequence number that it has already seen.
 */
@NullMarked
package dev.holdfast.examples.kafka;

import org.jspecify.annotations.NullMarked;
