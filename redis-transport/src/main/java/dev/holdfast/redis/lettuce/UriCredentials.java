package dev.holdfast.redis.lettuce;

import dev.holdfast.redis.Credentials;
import io.lettuce.core.CredentialsProvider;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sets and reads the credentials of a URI. Lettuce 7.9 replaced the interface of their provider; earlier versions lack
 * the new one, and later ones will lack the old one. Each is therefore named only in a class of its own, which is
 * loaded with the versions that have it.
 */
abstract sealed class UriCredentials {

    private static final UriCredentials OF_THIS_LETTUCE =
            hasAsyncProvider() ? new OfAsyncProvider() : new OfReactiveProvider();

    /** Sets the credentials that the URI itself states; null for none. */
    static void set(RedisURI uri, @Nullable String user, char @Nullable [] password) {
        OF_THIS_LETTUCE.setFixed(uri, new StaticCredentialsProvider(user, password));
    }

    /** Sets credentials that the application supplies at each connect, and for open connections when they change. */
    static void set(RedisURI uri, Supplier<Credentials> supplier) {
        OF_THIS_LETTUCE.setSupplied(uri, new SuppliedCredentials(supplier));
    }

    /** Whether a password is sent at a connect; assumed of supplied credentials, which are not asked for here. */
    static boolean hasPassword(RedisURI uri) {
        Object provider = provider(uri);
        return provider instanceof StaticCredentialsProvider known
                ? known.resolveCredentialsNow().hasPassword()
                : provider != null;
    }

    /** The provider, whose type depends on the version of Lettuce. */
    static @Nullable Object provider(RedisURI uri) {
        return OF_THIS_LETTUCE.read(uri);
    }

    abstract void setFixed(RedisURI uri, StaticCredentialsProvider credentials);

    abstract void setSupplied(RedisURI uri, SuppliedCredentials credentials);

    abstract @Nullable Object read(RedisURI uri);

    private static boolean hasAsyncProvider() {
        try {
            Class.forName("io.lettuce.core.CredentialsProvider", false, RedisURI.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Lettuce 7.9 and later. */
    private static final class OfAsyncProvider extends UriCredentials {

        @Override
        void setFixed(RedisURI uri, StaticCredentialsProvider credentials) {
            uri.setCredentialsProvider((CredentialsProvider) credentials);
        }

        @Override
        void setSupplied(RedisURI uri, SuppliedCredentials credentials) {
            uri.setCredentialsProvider(new CredentialsProvider() {
                @Override
                public CompletionStage<RedisCredentials> resolveCredentialsAsync() {
                    return credentials.askAsync();
                }

                @Override
                public boolean supportsStreaming() {
                    return true;
                }

                @Override
                public io.lettuce.core.Subscription subscribeToCredentials(
                        Consumer<RedisCredentials> next, Consumer<Throwable> failed) {
                    return credentials.whenChanged(next)::close;
                }
            });
        }

        @Override
        @Nullable
        Object read(RedisURI uri) {
            return uri.getCredentialsProviderAsync();
        }
    }

    /** Lettuce up to 7.8. */
    @SuppressWarnings("deprecation")
    private static final class OfReactiveProvider extends UriCredentials {

        @Override
        void setFixed(RedisURI uri, StaticCredentialsProvider credentials) {
            uri.setCredentialsProvider((RedisCredentialsProvider) credentials);
        }

        @Override
        void setSupplied(RedisURI uri, SuppliedCredentials credentials) {
            uri.setCredentialsProvider(new RedisCredentialsProvider() {
                @Override
                public Mono<RedisCredentials> resolveCredentials() {
                    return Mono.fromCompletionStage(credentials::askAsync);
                }

                @Override
                public boolean supportsStreaming() {
                    return true;
                }

                @Override
                public Flux<RedisCredentials> credentials() {
                    return Flux.create(
                            connection -> connection.onDispose(credentials.whenChanged(connection::next)::close));
                }
            });
        }

        @Override
        @Nullable
        Object read(RedisURI uri) {
            return uri.getCredentialsProvider();
        }
    }
}
