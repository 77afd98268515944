/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.identity.NodeLabel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * The stored form of a {@link Layout}, with one entry per line. Entries that have their default value are left out.
 *
 * <pre>
 * revision 2
 * copies 3
 * maintenance 1798761600000
 * auto-split on 1 1798761900000 0
 * zone n1 rack-a
 * draining n3
 * stopped n2 UUID
 * shard 1 n1/UUID/10.0.0.1:7400 n2/UUID/10.0.0.2:7400 n3/UUID/10.0.0.3:7400
 * copy 1 HASH
 * replicas 1 n1 n3 n4
 * recovered 1 1 n3/UUID/10.0.0.3:7400 UUID replica
 * move 1 n3/UUID/10.0.0.3:17410 n5/UUID/10.0.0.5:7400 UUID n3 is being drained
 * tenant acme 1
 * ranges default orders~ordert:1
 * split 1 acme 0 1 finished n1/UUID/10.0.0.1:7400,n2/UUID/10.0.0.2:7400,n3/UUID/10.0.0.3:7400
 * </pre>
 */
public final class LayoutFormat {
    private static final int SHOWN_CHARACTERS_MAX = 80;

    private final List<Layout.DataShard> shards = new ArrayList<>();
    private final Map<TenantName, Integer> tenants = new HashMap<>();
    private final Map<TenantName, NameRanges> ranges = new HashMap<>();
    private long revision = -1;
    private Optional<ShardSplit> split = Optional.empty();
    private PlacementPolicy policy = PlacementPolicy.EVERY_NODE;

    private LayoutFormat() {}

    public static String text(Layout layout) {
        var lines = new ArrayList<>(List.of("revision " + layout.revision()));
        addPolicy(layout.policy(), lines);
        for (var number = 1; number < layout.shardCount(); number++) {
            addShard(layout, number, lines);
        }
        layout.ranges().keySet().stream()
                .map(tenant ->
                        "ranges " + tenant + " " + layout.rangesOf(tenant).text())
                .sorted()
                .forEach(lines::add);
        layout.lastSplit().ifPresent(split -> lines.add("split " + split.text()));
        return String.join("\n", lines) + "\n";
    }

    private static void addPolicy(PlacementPolicy policy, List<String> lines) {
        if (policy.copies() != PlacementPolicy.EVERY_NODE.copies()) {
            lines.add("copies " + policy.copies());
        }
        if (policy.maintenanceEndMillis() != 0) {
            lines.add("maintenance " + policy.maintenanceEndMillis());
        }
        if (!policy.autoSplit().equals(AutoSplitState.OFF)) {
            lines.add("auto-split " + policy.autoSplit().text());
        }
        new TreeMap<>(policy.zones()).forEach((node, zone) -> lines.add("zone " + node + " " + zone));
        policy.draining().stream().sorted().forEach(node -> lines.add("draining " + node));
        new TreeMap<>(policy.stopped()).forEach((node, process) -> lines.add("stopped " + node + " " + process));
    }

    private static void addShard(Layout layout, int number, List<String> lines) {
        var shard = layout.dataShard(number);
        lines.add("shard " + number + " " + MemberListFormat.text(shard.founders()));
        shard.initialHash().ifPresent(hash -> lines.add("copy " + number + " " + hash));
        if (!shard.holders().equals(new Layout.DataShard(shard.founders(), shard.initialHash()).holders())) {
            lines.add("replicas " + number + " " + String.join(" ", shard.holders()));
        }
        shard.recovery().ifPresent(recovery -> lines.add("recovered " + number + " " + recovery.text()));
        shard.move().ifPresent(move -> lines.add("move " + move.text()));
        layout.tenantsOn(number).stream()
                .filter(tenant -> layout.shardOf(tenant) == number)
                .forEach(tenant -> lines.add("tenant " + tenant + " " + number));
    }

    /** Parses a stored layout, or throws {@link IllegalArgumentException} if the text is not one. */
    public static Layout parse(String text) {
        var read = new LayoutFormat();
        for (var line : text.lines().toList()) {
            var words = line.split(" ", 3);
            try {
                if (words.length == 3) {
                    read.accept(words[0], words[1], words[2]);
                } else {
                    read.accept(words[0], words.length == 2 ? words[1] : "");
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid line '" + LineSanitizer.of(line, SHOWN_CHARACTERS_MAX) + "'", e);
            }
        }
        if (read.revision < 0) {
            throw new IllegalArgumentException("the revision is missing");
        }
        return new Layout(read.revision, read.shards, read.tenants, read.ranges, read.split, read.policy);
    }

    private void accept(String kind, String value) {
        switch (kind) {
            case "revision" -> revision = Long.parseLong(value);
            case "copies" -> policy = policy.withCopies(Integer.parseInt(value));
            case "maintenance" -> policy = policy.withMaintenanceEnd(Long.parseLong(value));
            case "draining" -> policy = policy.withDraining(NodeLabel.checked(value), true);
            default -> throw new IllegalArgumentException("unknown entry");
        }
    }

    private void accept(String kind, String key, String value) {
        switch (kind) {
            case "zone" -> policy = policy.withZone(key, Optional.of(value));
            case "auto-split" -> policy = policy.withAutoSplit(AutoSplitState.parse(key + " " + value));
            case "stopped" -> policy = policy.withStopped(key, Optional.of(UUID.fromString(value)));
            case "shard" -> {
                shards.add(new Layout.DataShard(MemberListFormat.parse(value), Optional.empty()));
                changeLastShard(key, same -> same);
            }
            case "copy" -> changeLastShard(key, shard -> new Layout.DataShard(shard.founders(), Optional.of(value)));
            case "replicas" -> changeLastShard(key, shard -> shard.withHolders(List.of(value.split(" ", -1))));
            case "recovered" -> changeLastShard(key, shard -> shard.withRecovery(ShardRecovery.parse(value)));
            case "move" ->
                changeLastShard(key, shard -> shard.withMove(Optional.of(ReplicaMove.parse(key + " " + value))));
            case "split" -> split = Optional.of(ShardSplit.parse(key + " " + value));
            case "tenant" -> tenants.put(tenant(key), Integer.parseInt(value));
            case "ranges" -> ranges.put(tenant(key), NameRanges.parse(value));
            default -> throw new IllegalArgumentException("unknown entry");
        }
    }

    private static TenantName tenant(String name) {
        if (!TenantName.isValid(name)) {
            throw new IllegalArgumentException("invalid tenant");
        }
        return new TenantName(name);
    }

    private void changeLastShard(String number, UnaryOperator<Layout.DataShard> change) {
        if (shards.isEmpty() || !number.equals(Integer.toString(shards.size()))) {
            throw new IllegalArgumentException("the shards are out of order");
        }
        shards.add(change.apply(shards.removeLast()));
    }
}
