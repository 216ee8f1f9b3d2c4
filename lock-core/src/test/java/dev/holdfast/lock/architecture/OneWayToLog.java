package dev.holdfast.lock.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.lang.ArchRule;
import dev.holdfast.lock.internal.AsyncLog;

/** The rule of every module with code on timers or event loops: its loggers come from {@link AsyncLog}. */
public final class OneWayToLog {

    public static final ArchRule RULE = noClasses()
            .that()
            .doNotBelongToAnyOf(AsyncLog.class)
            .should()
            .callMethod(System.class, "getLogger", String.class)
            .orShould()
            .accessField(System.class, "err")
            .orShould()
            .accessField(System.class, "out")
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.logging..", "org.slf4j..", "org.apache.commons.logging..")
            .because("an appender that blocks would stop the renewal of leases");

    private OneWayToLog() {}
}
