package dev.holdfast.redis.testing;

import dev.holdfast.redis.testing.HostedRedis.Service;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the contracts that a module binds in {@code Redis...Contracts} and {@code Redis...Test} on {@linkplain HostedRedis hosted services}
 * as well. New contracts take part automatically.
 *
 * <p>{@code -Dholdfast.matrix.tests=REGEX} selects classes by their names, and {@code -Dholdfast.matrix.services=REGEX} services.
 */
@Tag("topology")
public abstract class HostedMatrix {

    /** Asks clients by scripts without keys, which one service refuses: docs/operate/hosted.md says so. */
    private static final String INSPECTION =
            "RedisContracts\\$(Inspection|Deadlock|ForceRelease|Names|YieldRequest|ObservedLeader) .*";

    /** Need a command that another service refuses within scripts: docs/operate/hosted.md says so. */
    private static final String REGIONS = "RedisRegional\\w*Test.*";

    @TestFactory
    List<DynamicNode> services() throws IOException, URISyntaxException {
        List<DynamicNode> services = new ArrayList<>();
        for (Service service : Service.values()) {
            if (!service.name().matches(System.getProperty("holdfast.matrix.services", ".*"))) continue;
            List<DynamicNode> contracts =
                    ClusterMatrix.contracts(getClass(), service.name(), service.name(), ClientLibrary.LETTUCE);
            if (service == Service.SERVERLESS)
                contracts.removeIf(each -> each.getDisplayName().matches(INSPECTION));
            if (service == Service.ENTERPRISE)
                contracts.removeIf(each -> each.getDisplayName().matches(REGIONS));
            services.add(DynamicContainer.dynamicContainer(service.name(), contracts));
        }
        return services;
    }
}
