package dev.holdfast.threads;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds locks and monitors by following fields, also into other libraries and the packages of the JDK that are open. */
final class ReachableMutexes {

    /** The packages of {@code java.base} that the search must be able to enter. */
    static final List<String> OPENED = List.of(
            "java.net",
            "java.nio.channels.spi",
            "java.util",
            "java.util.concurrent",
            "java.util.concurrent.atomic",
            "sun.nio.ch",
            "sun.security.provider");

    /** These lead to everything else in the JVM. */
    private static final Pattern SKIPPED =
            Pattern.compile("(java\\.lang\\.(invoke|reflect)|java\\.util\\.logging|org\\.slf4j|reactor)\\..*");

    private static final ClassValue<Boolean> HAS_MONITOR = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type == Object.class
                    || Stream.of(type.getDeclaredMethods())
                            .anyMatch(method -> Modifier.isSynchronized(method.getModifiers()));
        }
    };

    /** A lock, or an object with a monitor, and the last field outside the JDK that leads to it. */
    record Found(Object object, String place) {

        /** Runs the body while this thread holds the mutex. */
        void hold(Runnable body) {
            switch (object) {
                case StampedLock stamped -> hold(stamped.asWriteLock(), body);
                case ReentrantReadWriteLock both -> hold(both.writeLock(), body);
                case Lock lock -> hold(lock, body);
                default -> {
                    synchronized (object) {
                        body.run();
                    }
                }
            }
        }

        private static void hold(Lock lock, Runnable body) {
            lock.lock();
            try {
                body.run();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public String toString() {
            return object.getClass().getSimpleName() + " behind " + place;
        }
    }

    private ReachableMutexes() {}

    /** @param roots objects, or classes for their static fields */
    static List<Found> from(Object... roots) throws IllegalAccessException {
        List<Found> mutexes = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Found> open = new ArrayDeque<>();
        for (Object root : roots) {
            if (root instanceof Class<?> type) addFields(type, null, type.getSimpleName(), open);
            else open.add(new Found(root, ""));
        }
        while (!open.isEmpty()) {
            Found next = open.remove();
            Object object = next.object();
            if (object == null || !seen.add(object) || isSkipped(object)) continue;
            if (object instanceof ReentrantLock
                    || object instanceof ReentrantReadWriteLock
                    || object instanceof StampedLock
                    || HAS_MONITOR.get(object.getClass())) mutexes.add(next);
            if (object instanceof Object[] array) for (Object each : array) open.add(new Found(each, next.place()));
            for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass())
                addFields(type, object, next.place(), open);
        }
        return mutexes;
    }

    private static boolean isSkipped(Object object) {
        return object instanceof Thread
                || object instanceof ClassLoader
                || object instanceof Class
                || object instanceof Throwable
                || SKIPPED.matcher(object.getClass().getName()).matches();
    }

    /** @param owner null for the static fields */
    private static void addFields(Class<?> type, Object owner, String place, Queue<Found> open)
            throws IllegalAccessException {
        boolean isOfTheJdk = type.getModule().isNamed();
        for (Field field : type.getDeclaredFields()) {
            if (field.getType().isPrimitive() || Modifier.isStatic(field.getModifiers()) != (owner == null)) continue;
            if (field.trySetAccessible())
                open.add(
                        new Found(field.get(owner), isOfTheJdk ? place : type.getSimpleName() + "." + field.getName()));
        }
    }
}
