package dev.holdfast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.redisson.mapping.RedissonNameMapper;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** An uber jar may move Redisson to another package. */
@Tag("long")
class RelocatedRedissonTest {

    /** Returns the client's class, and whether it has a name mapper. */
    public static final class Application implements Function<String, String> {

        @Override
        public String apply(String uri) {
            Config config = new Config().setNettyThreads(1).setThreads(1).setLazyInitialization(true);
            config.useSingleServer().setAddress(uri);
            RedissonClient client = Redisson.create(config);
            try {
                return client.getClass().getName() + " " + RedissonNameMapper.isSet(client);
            } finally {
                client.shutdown();
            }
        }
    }

    /** Renames {@code org.redisson} to a package with a name of equal length, so that the class files stay valid. */
    private static final class Relocating extends ClassLoader {

        Relocating() {
            super(RelocatedRedissonTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isRelocated = name.startsWith("lib.redisson.")
                    || name.equals(Application.class.getName())
                    || name.equals(RedissonNameMapper.class.getName());
            if (!isRelocated) return super.loadClass(name, resolve);
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String file = name.replace("lib.redisson", "org.redisson").replace('.', '/') + ".class";
            try (InputStream original = getParent().getResourceAsStream(file)) {
                if (original == null) throw new ClassNotFoundException(name);
                byte[] bytes = new String(original.readAllBytes(), ISO_8859_1)
                        .replaceAll("org([./])redisson", "lib$1redisson")
                        .getBytes(ISO_8859_1);
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void itsDefaultNameMapperIsRecognized() throws Exception {
        Object application = new Relocating()
                .loadClass(Application.class.getName())
                .getConstructor()
                .newInstance();
        Object result = Function.class
                .getMethod("apply", Object.class)
                .invoke(application, RedisServer.shared().uri());
        assertThat(result).isEqualTo("lib.redisson.Redisson false");
    }
}
