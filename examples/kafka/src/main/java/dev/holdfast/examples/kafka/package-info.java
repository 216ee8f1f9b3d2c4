/** Payments from Kafka, applied in their order and once, whatever fails: the code of docs/integrations/kafka.md. */
@NullMarked
package dev.holdfast.examples.kafka;

import org.jspecify.annotations.NullMarked;
