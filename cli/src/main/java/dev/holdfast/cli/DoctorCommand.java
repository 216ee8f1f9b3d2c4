package dev.holdfast.cli;

import dev.holdfast.cli.doctor.Doctor;
import dev.holdfast.cli.doctor.Finding;
import dev.holdfast.cli.doctor.Finding.Level;
import dev.holdfast.cli.show.Json;
import dev.holdfast.cli.text.PlainText;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast doctor}. */
@Command(
        name = "doctor",
        header = "Look for what makes locks fail or get lost.",
        description = {
            "%nChecks the connection, the version, the clock, eviction, persistence, replicas, quorum membership, the rights of the user, and"
                    + " whether threads wait for each other. Changes nothing. Each problem comes with its remedy.%n"
        },
        footer = "%nExit codes: 0 if there is no problem, 1 if there is one.")
final class DoctorCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Check the rights of this user of Redis. Default: the one that is connected.")
    private @Nullable String user;

    @Option(names = "--json", description = "Write a JSON array, for programs.")
    private boolean json;

    @Override
    public Integer call() {
        List<Finding> findings = new Doctor(
                        server.connector(), server::connect, InstantSource.system(), server.namespace())
                .examine(user);
        PrintWriter out = ListCommand.output(spec);
        if (json)
            out.println(Json.text(writer -> {
                writer.beginArray();
                for (Finding finding : findings)
                    writer.beginObject()
                            .name("level")
                            .value(finding.level().name().toLowerCase(Locale.ROOT))
                            .name("check")
                            .value(finding.check())
                            .name("text")
                            .value(finding.text())
                            .name("remedy")
                            .value(finding.remedy())
                            .endObject();
                writer.endArray();
            }));
        else findings.forEach(finding -> print(finding, out));
        return findings.stream().anyMatch(each -> each.level() == Level.PROBLEM) ? ExitCode.NEGATIVE : 0;
    }

    private static void print(Finding finding, PrintWriter out) {
        String sign = switch (finding.level()) {
            case OK -> "ok       ";
            case NOTE -> "note     ";
            case PROBLEM -> "PROBLEM  ";
        };
        out.println(sign + PlainText.message(finding.text()));
        if (!finding.remedy().isEmpty()) out.println("         " + PlainText.message(finding.remedy()));
    }
}
