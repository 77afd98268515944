/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.logging.LogConfigCheck;
import io.quorummq.cli.logging.LogFormat;
import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.PortOptions;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.upgrade.UpgradeCheck;
import io.quorummq.config.ConfigOverrides;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.node.InstanceValidator;
import io.quorummq.node.hardening.HardeningCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code check} command, which validates the configuration of a QuorumMQ instance or of an Artemis instance that is
 * to be migrated.
 */
@Command(
        name = "check",
        description = "Validate the configuration as 'run' does and report every error with its line number, without"
                + " starting the node. Before an upgrade, also list the upgrade steps that concern the instance.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        footerHeading = "%n",
        footer = "An Apache Artemis instance directory can also be checked. No files are modified.")
public final class CheckCommand extends CliCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "HOME",
            arity = "0..1",
            description = "Instance directory (default: $QUORUMMQ_HOME, otherwise ./quorummq-data)")
    private @Nullable Path directory;

    @Mixin
    private PortOptions portOptions = new PortOptions();

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            mapFallbackValue = "true",
            description = "Set a property of broker.xml, as with 'run'")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = "--production",
            description = "Also report each item of the hardening checklist that the instance fails, and then exit"
                    + " with code 1")
    private boolean isProduction;

    @Option(
            names = "--skip",
            paramLabel = "ITEM",
            split = ",",
            description = "With --production, do not check these items, such as three-nodes")
    private List<String> skipped = new ArrayList<>();

    @Override
    public Integer call() {
        if (!isProduction && !skipped.isEmpty()) {
            throw new ConfigurationException("--skip needs --production");
        }
        var hardening = new HardeningReport(skipped);
        var home = directory == null ? new HomeOption().home() : InstanceDirectory.at(directory);
        var refused = applyOverrides(home);
        var check = new InstanceValidator(home);
        var findings = new LinkedHashSet<>(check.report());
        if (check.isQuorumMqInstance()) {
            findings.addAll(LogConfigCheck.of(home.logConfiguration(), LogFormat.of(System.getenv())));
        }
        refused.map(ConfigFinding::error).ifPresent(findings::add);
        var out = spec.commandLine().getOut();
        findings.forEach(out::println);
        var count = findings.stream().filter(ConfigFinding::isError).count();
        if (count == 0 && check.isQuorumMqInstance()) {
            UpgradeCheck.of(home).forEach(out::println);
        }
        out.println(
                count == 0
                        ? "No errors: " + home.directory()
                                + (check.isQuorumMqInstance()
                                        ? " can be started"
                                        : " can be migrated with 'quorummq create --from'")
                        : count + (count == 1 ? " error" : " errors") + " in " + home.directory());
        if (!isProduction) {
            return count == 0 ? 0 : CliErrorHandler.USAGE;
        }
        if (count > 0 || !check.isQuorumMqInstance()) {
            throw new ConfigurationException("the hardening checklist was not checked: "
                    + (count > 0 ? "fix the errors first" : "migrate the instance first"));
        }
        return hardening.print(new HardeningCheck(home), out, spec.commandLine().getErr()) ? 0 : CliErrorHandler.FAILED;
    }

    /** Applies the command-line overrides and returns an error message if they are invalid for this instance. */
    private Optional<String> applyOverrides(InstanceDirectory home) {
        try {
            new ConfigOverrides(portOptions.ports(), System.getenv(), properties)
                    .systemProperties(home)
                    .forEach(System::setProperty);
            return Optional.empty();
        } catch (ConfigurationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
