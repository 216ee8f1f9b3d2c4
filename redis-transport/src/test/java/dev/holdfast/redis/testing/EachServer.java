package dev.holdfast.redis.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks short tests with several servers, which {@link TopologyMatrix} repeats with each kind of server. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag(EachServer.TAG)
public @interface EachServer {

    /** The JUnit tag of these tests. */
    String TAG = "each-server";
}
