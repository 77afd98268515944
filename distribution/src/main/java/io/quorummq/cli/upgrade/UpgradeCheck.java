/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.upgrade;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.ImplicitAccess;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.TextFile;
import io.quorummq.replication.identity.IdentityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Finds the upgrade steps that concern an instance, in its files and by asking its node. It changes nothing. */
public final class UpgradeCheck {
    private static final int NAMES_MAX = 100;

    private final InstanceDirectory home;
    private final Map<UpgradeStep, List<String>> reasons = new EnumMap<>(UpgradeStep.class);

    private UpgradeCheck(InstanceDirectory home) {
        this.home = home;
    }

    /** Returns the lines to print for an instance whose configuration has no errors. */
    public static List<String> of(InstanceDirectory home) {
        try {
            return new UpgradeCheck(home).report();
        } catch (IOException e) {
            throw new ConfigurationException("failed to check the upgrade steps: " + FileFailure.text(e), e);
        }
    }

    private List<String> report() throws IOException {
        // The credentials are translated when the cluster reaches this version's feature level.
        var isPending = new IdentityFiles(home.data()).identity().isPresent()
                && Files.exists(home.credentials())
                && ImplicitAccess.appliesTo(TextFile.read(home.credentials()));
        var node = new NodeSurvey(home, this);
        var failure = node.run(isPending);
        if (isPending) {
            new FileSurvey(home, this).run(node.mayPredateRedeliveredFlag());
        }

        var lines = new ArrayList<String>();
        reasons.forEach((step, all) -> all.forEach(reason -> lines.add(step.because(reason))));
        if (isPending) {
            failure.ifPresent(reason -> lines.add("Upgrade steps %d and %d were not checked: %s"
                    .formatted(UpgradeStep.RETENTION.number(), UpgradeStep.SUBSCRIPTION_OWNERS.number(), reason)));
            lines.add("CHANGELOG.md explains these steps. Also read steps %d to %d and step %d, which are not checked."
                    .formatted(
                            UpgradeStep.HELM.number(),
                            UpgradeStep.APPLICATIONS.number(),
                            UpgradeStep.OLDER_RELEASES.number()));
        }
        return lines;
    }

    void add(UpgradeStep step, String reason) {
        reasons.computeIfAbsent(step, first -> new ArrayList<>()).add(reason);
    }

    /** Adds the reason with the names of the objects that it concerns, unless there are none. */
    void add(UpgradeStep step, String reason, Collection<String> names) {
        if (!names.isEmpty()) {
            add(
                    step,
                    reason + ": "
                            + String.join(", ", names.stream().limit(NAMES_MAX).toList())
                            + (names.size() > NAMES_MAX ? ", and " + (names.size() - NAMES_MAX) + " more" : ""));
        }
    }
}
