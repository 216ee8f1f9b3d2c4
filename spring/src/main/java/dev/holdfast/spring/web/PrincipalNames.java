package dev.holdfast.spring.web;

import dev.holdfast.lock.internal.AsyncLog;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.security.Principal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AbstractAuthenticationToken;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.util.ClassUtils;

/** Names the user in an idempotency key, and warns once for each principal class whose name may change between retries. */
final class PrincipalNames {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");

    private static final boolean SPRING_SECURITY = ClassUtils.isPresent(
            "org.springframework.security.authentication.AbstractAuthenticationToken",
            PrincipalNames.class.getClassLoader());

    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    String of(Principal user) {
        Class<?> type = SPRING_SECURITY ? SpringSecurity.namedByToString(user) : null;
        if (type != null && reported.add(type))
            LOG.log(
                    Level.WARNING,
                    "@Idempotent identifies a principal of " + type + " by its toString(). If that text changes"
                            + " between retries, the method runs again for the same key. Implement"
                            + " AuthenticatedPrincipal, Principal or UserDetails with a stable, unique name.");
        return user.getName();
    }

    /** Loaded only if the application has Spring Security. */
    private static final class SpringSecurity {

        private SpringSecurity() {}

        /** Decides by type: calling {@code toString()} on an entity could trigger lazy loading. */
        static @Nullable Class<?> namedByToString(Principal user) {
            if (!(user instanceof AbstractAuthenticationToken token)) return null;
            Method getName = ClassUtils.getMethodIfAvailable(token.getClass(), "getName");
            if (getName == null || getName.getDeclaringClass() != AbstractAuthenticationToken.class) return null;
            Object principal = token.getPrincipal();
            if (principal == null
                    || principal instanceof UserDetails
                    || principal instanceof AuthenticatedPrincipal
                    || principal instanceof Principal
                    || ClassUtils.isSimpleValueType(principal.getClass())) return null;
            return ClassUtils.getUserClass(principal);
        }
    }
}
