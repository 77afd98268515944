/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What one node has of the network: a namespace of its own, with an address. What is cut is cut by its own packet filter; clients,
 * which are on the machine itself, still reach it.
 */
public final class NodeNetwork {
    private static final int PERCENT_MAX = 100;

    /** What is cut and what gets lost lie in tables of their own: two faults at a time mend each their own. */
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
        if (!Need.isRoot()) {
            return Optional.of("network namespaces require root");
        }
        return Need.missingProgram("ip", "iptables", "nsenter", "unshare").or(NodeNetwork::missingInKernel);
    }

    private static Optional<String> missingInKernel() {
        return Tool.succeeds(
                        "unshare",
                        "--net",
                        Tool.find("iptables").orElseThrow().toString(),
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

    /** No other node hears it, and it hears no other node. */
    public void cutOff() throws IOException {
        dropIncoming();
        dropOutgoing();
    }

    /** It hears no other node; the others hear it. */
    public void dropIncoming() throws IOException {
        for (var other : others) {
            cut("-A", "INPUT", "-s", other, "-j", "DROP");
        }
    }

    /** No other node hears it; it hears the others. */
    public void dropOutgoing() throws IOException {
        for (var other : others) {
            cut("-A", "OUTPUT", "-d", other, "-j", "DROP");
        }
    }

    /** These two do not hear each other; each one hears the third. */
    public void cutOffFrom(LocalNode other) throws IOException {
        var there = other.network().address;
        cut("-A", "INPUT", "-s", there, "-j", "DROP");
        cut("-A", "OUTPUT", "-d", there, "-j", "DROP");
    }

    /** Nobody hears it, and it hears nobody, clients included; nobody is told. */
    public void fallSilent() throws IOException {
        cut("-A", "INPUT", "-i", LocalNetwork.INTERFACE, "-j", "DROP");
        cut("-A", "OUTPUT", "-o", LocalNetwork.INTERFACE, "-j", "DROP");
    }

    /** The same between it and a client that connects from this port. */
    public void loseClient(int port) throws IOException {
        cut("-A", "INPUT", "-p", "tcp", "--sport", Integer.toString(port), "-j", "DROP");
        cut("-A", "OUTPUT", "-p", "tcp", "--dport", Integer.toString(port), "-j", "DROP");
    }

    /** Loses so many of a hundred packets that come to it, from nodes and clients alike, drawn by lot. */
    public void loss(int percent) throws IOException {
        if (percent < 1 || percent > PERCENT_MAX) {
            throw new IllegalArgumentException("invalid packet loss: " + percent + " %");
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

    /** Nothing gets lost any more; what is cut stays so. */
    public void endLoss() throws IOException {
        iptables(LOSSES, "-F");
    }

    /** Nothing is cut any more; what gets lost still does. */
    public void heal() throws IOException {
        cut("-F");
    }

    private void cut(String... words) throws IOException {
        iptables(CUTS, words);
    }

    private void iptables(String table, String... words) throws IOException {
        var command = new ArrayList<>(inside());
        command.add(Tool.find("iptables").orElseThrow().toString());
        command.addAll(List.of("-w", "-t", table));
        command.addAll(List.of(words));
        Tool.run(command);
    }

    String address() {
        return address;
    }

    /**
     * What a command begins with that is to run there. It becomes the command, so that the process keeps its id; and unlike
     * {@code ip netns exec} it leaves the mounts alone: a copy of them would keep another node's disk mounted.
     */
    List<String> inside() {
        return List.of(Tool.find("nsenter").orElseThrow().toString(), "--net=/run/netns/" + namespace);
    }
}
