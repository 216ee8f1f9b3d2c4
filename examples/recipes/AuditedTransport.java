import dev.holdfast.Holdfast;
import dev.holdfast.redis.*;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Reports each script that Holdfast sends. Its methods must not block. */
public class AuditedTransport extends ForwardingTransport {

    private final Consumer<String> audit;

    AuditedTransport(RedisTransport delegate, Consumer<String> audit) {
        super(delegate);
        this.audit = audit;
    }

    public static Holdfast connect(String uri, Consumer<String> audit) {
        return Holdfast.builder(uri).transport(transport -> new AuditedTransport(transport, audit)).connect();
    }

    @Override
    public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
        audit.accept(script + " " + keys);
        return super.evalsha(script, keys, args);
    }

    @Override
    protected RedisTransport node(RedisTransport node) { // one node of a cluster
        return new AuditedTransport(node, audit);
    }
}
