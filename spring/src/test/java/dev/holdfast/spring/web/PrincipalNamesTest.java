package dev.holdfast.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.Logs;
import java.security.Principal;
import java.util.List;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.userdetails.User;

class PrincipalNamesTest {

    private final PrincipalNames names = new PrincipalNames();

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast.spring");

    private record Customer(String name, int balance) {}

    private static final class Member {}

    private static Principal token(Object principal) {
        return new UsernamePasswordAuthenticationToken(principal, null, List.of());
    }

    @Test
    void eachClassThatIsNamedByToStringIsReportedOnceAndKeepsItsName() {
        for (Object user : List.of(new Customer("secret", 2), new Customer("secret", 1), new Member(), new Member()))
            assertThat(names.of(token(user))).isEqualTo(user.toString());
        assertThat(logs.warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains(Customer.class.getName(), "toString()", "UserDetails"),
                        second -> assertThat(second).contains(Member.class.getName()))
                .noneMatch(line -> line.contains("secret"));
    }

    @Test
    void idsAndNamedPrincipalsAreNotReported() {
        Principal certificate = new X500Principal("CN=customer");
        AuthenticatedPrincipal named = () -> "customer";
        for (Object user :
                List.of("customer", 7L, UUID.randomUUID(), new User("customer", "", List.of()), certificate, named))
            assertThat(names.of(token(user))).isEqualTo(token(user).getName());
        assertThat(names.of(certificate)).isEqualTo("CN=customer");
        assertThat(names.of(token(null))).isEmpty();
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void aTokenThatNamesItsUserIsNotReported() {
        Principal jwt = new UsernamePasswordAuthenticationToken(new Member(), null) {
            private static final long serialVersionUID = 1L;

            @Override
            public String getName() {
                return "subject";
            }
        };
        assertThat(names.of(jwt)).isEqualTo("subject");
        assertThat(logs.warnings()).isEmpty();
    }
}
