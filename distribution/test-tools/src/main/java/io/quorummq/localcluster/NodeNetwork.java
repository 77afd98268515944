/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The network of one node: a dedicated namespace with an IP address. Partitions are implemented with the node's own
 * packet filter, and clients, which run on the host, can still reach a partitioned node.
 */
public final class NodeNetwork {
    private static final int PERCENT_MAX = 100;

    /**
     * Partitions and packet loss use separate tables, so that two concurrent faults can each remove their own rules.
     */
    private static final String CUTS = "filter";

    private static final String LOSSES = "mangle";

    private final String namespace;
    private final String address;
    private final List<String> others;

    NodeNetwork(String namespace, String address, List<String> others) {
        this.namespace = namespace;
        this.address = address;
        this.others = List.copyOf(others);
    }

    static Optional<String> missing() {
        if (!FaultPrerequisite.isRoot()) {
            return Optional.of("network namespaces require root");
        }
        return FaultPrerequisite.missingProgram("ip", "iptables", "nsenter", "unshare")
                .or(NodeNetwork::missingInKernel);
    }

    private static Optional<String> missingInKernel() {
        return SystemCommand.succeeds(
                        "unshare",
                        "--net",
                        SystemCommand.find("iptables").orElseThrow().toString(),
                        "-t",
                        LOSSES,
                        "-A",
                        "INPUT",
                        "-m",
                        "statistic",
                        "--mode",
                        "random",
                        "--probability",
                        "0.5",
                        "-j",
                        "DROP")
                ? Optional.empty()
                : Optional.of("this system does not allow creating network namespaces and filtering packets in them");
    }

    /** Drops all packets between this node and the other nodes, in both directions. */
    public void isolateFromPeers() throws IOException {
        dropIncoming();
        dropOutgoing();
    }

    /** Drops packets from the other nodes, which still receive this node's packets. */
    public void dropIncoming() throws IOException {
        for (var other : others) {
            cut("-A", "INPUT", "-s", other, "-j", "DROP");
        }
    }

    /** Drops packets to the other nodes, whose packets this node still receives. */
    public void dropOutgoing() throws IOException {
        for (var other : others) {
            cut("-A", "OUTPUT", "-d", other, "-j", "DROP");
        }
    }

    /** Drops all packets between this node and the given one. Both can still communicate with the third node. */
    public void isolateFrom(LocalNode other) throws IOException {
        var there = other.network().address;
        cut("-A", "INPUT", "-s", there, "-j", "DROP");
        cut("-A", "OUTPUT", "-d", there, "-j", "DROP");
    }

    /** Silently drops all packets to and from this node, including those of clients. */
    public void dropAllTraffic() throws IOException {
        cut("-A", "INPUT", "-i", LocalNetwork.INTERFACE, "-j", "DROP");
        cut("-A", "OUTPUT", "-o", LocalNetwork.INTERFACE, "-j", "DROP");
    }

    /** Silently drops all packets between this node and the client that connects from the given port. */
    public void dropClientTraffic(int port) throws IOException {
        cut("-A", "INPUT", "-p", "tcp", "--sport", Integer.toString(port), "-j", "DROP");
        cut("-A", "OUTPUT", "-p", "tcp", "--dport", Integer.toString(port), "-j", "DROP");
    }

    /** Silently drops all packets to the given TCP port of this node. */
    public void blockPort(int port) throws IOException {
        cut("-A", "INPUT", "-p", "tcp", "--dport", Integer.toString(port), "-j", "DROP");
    }

    /** Randomly drops the given percentage of incoming packets, from both nodes and clients. */
    public void loss(int percent) throws IOException {
        if (percent < 1 || percent > PERCENT_MAX) {
            throw new IllegalArgumentException("invalid packet loss: " + percent + " %; allowed: 1 to " + PERCENT_MAX);
        }
        var probability = Double.toString(percent / (double) PERCENT_MAX);
        iptables(
                LOSSES,
                "-A",
                "INPUT",
                "-i",
                LocalNetwork.INTERFACE,
                "-m",
                "statistic",
                "--mode",
                "random",
                "--probability",
                probability,
                "-j",
                "DROP");
    }

    /** Makes this node's connections to a port of another node go to a port of the host instead. */
    void redirect(NodeNetwork other, int port, InetSocketAddress proxy) throws IOException {
        iptables(
                "nat",
                "-A",
                "OUTPUT",
                "-p",
                "tcp",
                "-d",
                other.address,
                "--dport",
                Integer.toString(port),
                "-j",
                "DNAT",
                "--to-destination",
                proxy.getHostString() + ":" + proxy.getPort());
    }

    /** Ends the random packet loss. Partitions remain in effect. */
    public void endLoss() throws IOException {
        iptables(LOSSES, "-F");
    }

    /** Removes all partitions. Random packet loss remains in effect. */
    public void heal() throws IOException {
        cut("-F");
    }

    private void cut(String... words) throws IOException {
        iptables(CUTS, words);
    }

    private void iptables(String table, String... words) throws IOException {
        var command = new ArrayList<>(commandPrefix());
        command.add(SystemCommand.find("iptables").orElseThrow().toString());
        command.addAll(List.of("-w", "-t", table));
        command.addAll(List.of(words));
        SystemCommand.run(command);
    }

    String address() {
        return address;
    }

    /**
     * Returns the command prefix that runs a command in this namespace. The prefix program is replaced by the command,
     * so the process keeps its ID. Unlike {@code ip netns exec}, it does not copy the mounts, which would keep another
     * node's disk mounted.
     */
    List<String> commandPrefix() {
        return List.of(SystemCommand.find("nsenter").orElseThrow().toString(), "--net=/run/netns/" + namespace);
    }
}
