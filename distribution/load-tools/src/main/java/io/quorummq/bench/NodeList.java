/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A core or AMQP client URL that lists several nodes in parentheses, such as {@code failover:(amqp://a,amqp://b)}. */
record NodeList(String prefix, List<String> nodes, String options) {
    private static final Pattern LIST = Pattern.compile("(failover:|)\\(([^()]+,[^()]+)\\)(.*)");
    private static final int PORT_MAX = 65_535;
    private static final int AMQP_TLS_PORT = 5671;
    private static final int CORE_TLS_PORT = 61_617;

    /** Parses the URL, or returns empty if it does not list several nodes. */
    static Optional<NodeList> of(String url) {
        var list = LIST.matcher(url);
        return list.matches()
                ? Optional.of(new NodeList(
                        list.group(1), List.of(list.group(2).strip().split("\\s*,\\s*(?=\\w+://)")), list.group(3)))
                : Optional.empty();
    }

    /** Returns the admin endpoint of each node, assuming that all of its ports have the same offset. */
    List<String> usualAdminEndpoints() {
        var shift = tlsPortShift();
        return nodes.stream()
                .map(URI::create)
                .map(node -> node.getHost() + ":" + (Port.ADMIN.defaultNumber() + offset(node.getPort() - shift)))
                .toList();
    }

    /** Returns how far the usual TLS port is from the plain one, if the nodes' ports start at it, and otherwise 0. */
    private int tlsPortShift() {
        var lowest = nodes.stream()
                .mapToInt(node -> URI.create(node).getPort())
                .min()
                .orElseThrow();
        if (lowest == AMQP_TLS_PORT && nodes.stream().allMatch(node -> node.startsWith("amqps:"))) {
            return AMQP_TLS_PORT - Port.AMQP.defaultNumber();
        }
        var isCoreTls = (nodes.get(0) + options).contains("sslEnabled=true");
        return lowest == CORE_TLS_PORT && isCoreTls ? CORE_TLS_PORT - Port.CORE.defaultNumber() : 0;
    }

    private static int offset(int port) {
        var core = Port.CORE.defaultNumber();
        var offset = port - (port >= core ? core : Port.AMQP.defaultNumber());
        return offset >= 0 && offset <= PORT_MAX - core ? offset : 0;
    }

    /** Returns a URL that connects only to the node with the given index. */
    String only(int node) {
        return prefix + "(" + nodes.get(node) + ")" + options;
    }

    /** Returns a URL that connects to the given node. Only Qpid JMS can keep the others, as it tries them in order. */
    String beginningWith(int node) {
        if (prefix.isEmpty()) {
            return only(node);
        }
        var ordered = new ArrayList<>(nodes);
        ordered.add(0, ordered.remove(node));
        return prefix + "(" + String.join(",", ordered) + ")" + options;
    }
}
