/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.DirectorySize;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The heap and disk usage of the nodes in a run of the fault-injection test while its queues
 * are empty, keyed by node label.
 *
 * @param heapBytes the heap in use after a garbage collection
 * @param diskBytes the size of the data directory
 */
public record ResourceBaseline(Map<String, Long> heapBytes, Map<String, Long> diskBytes) {
    /** Allows for caches that stay filled, in particular with the newest segments of the Raft log. */
    private static final long HEAP_SLACK = 96L << 20;
    /** Allows for the Raft log since the second most recent checkpoint, and for files that are kept for reuse. */
    private static final long DISK_SLACK = 150L << 20;

    public ResourceBaseline {
        heapBytes = Map.copyOf(heapBytes);
        diskBytes = Map.copyOf(diskBytes);
    }

    /** Measures the current usage of the given nodes. The garbage collection briefly pauses each node. */
    public static ResourceBaseline of(List<LocalNode> nodes) throws IOException, InterruptedException {
        var heaps = new TreeMap<String, Long>();
        var disks = new TreeMap<String, Long>();
        for (var node : nodes) {
            heaps.put(node.label(), new JavaHeap(node.pid()).liveBytes());
            disks.put(node.label(), DirectorySize.of(node.data()));
        }
        return new ResourceBaseline(heaps, disks);
    }

    /** Returns a baseline in which each given node has the highest usage of any node, because replicas may have moved. */
    ResourceBaseline highestFor(List<String> nodes) {
        return new ResourceBaseline(highestFor(nodes, heapBytes), highestFor(nodes, diskBytes));
    }

    private static Map<String, Long> highestFor(List<String> nodes, Map<String, Long> bytes) {
        var highest = Collections.max(bytes.values());
        return nodes.stream().collect(Collectors.toMap(node -> node, node -> highest));
    }

    /** Describes each value that has grown well beyond this baseline. Returns an empty list if there is none. */
    public List<String> excess(ResourceBaseline now) {
        return excess(now, 1);
    }

    /** Like {@link #excess(ResourceBaseline)}, for nodes that can have a replica of each of several shards. */
    List<String> excess(ResourceBaseline now, int shards) {
        var found = new ArrayList<String>();
        addExcess(found, "heap", heapBytes, now.heapBytes, shards * HEAP_SLACK);
        addExcess(found, "disk", diskBytes, now.diskBytes, shards * DISK_SLACK);
        return found;
    }

    private static void addExcess(
            List<String> found, String what, Map<String, Long> before, Map<String, Long> after, long slack) {
        after.forEach((node, bytes) -> {
            var was = before.getOrDefault(node, 0L);
            if (bytes > was + slack) {
                found.add("%s usage of %s is %d MB, up from %d MB".formatted(what, node, bytes >> 20, was >> 20));
            }
        });
    }

    @Override
    public String toString() {
        return "heap " + megabytes(heapBytes) + ", disk " + megabytes(diskBytes);
    }

    private static String megabytes(Map<String, Long> bytes) {
        var texts = new ArrayList<String>();
        new TreeMap<>(bytes).values().forEach(value -> texts.add(String.format(Locale.ROOT, "%d", value >> 20)));
        return String.join(" / ", texts) + " MB";
    }
}
