/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A virtual network on this machine for injecting network faults into a test cluster, with one network namespace per
 * node. All are attached to a bridge, on which the host also has an IP address. Names contain this process's ID and a
 * random suffix, and addresses come from 198.18.0.0/15, which is reserved for testing.
 */
final class LocalNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNetwork.class);
    /** The name of the network interface inside each node's namespace. */
    static final String INTERFACE = "eth0";

    /** The range from which all IP addresses are chosen, including that of the host. */
    static final String ALL = "198.18.0.0/15";

    private static final int TRIES_MAX = 100;
    private static final int SUBNET = 16;
    private static final int FIRST_OF_NODES = 2;
    private static final int PREFIX_LENGTH = 28;
    private static final int RADIX = 36;
    private static final int DRAWN_MAX = RADIX * RADIX;

    private final String name;
    private final Deque<List<String>> undo = new ArrayDeque<>();
    private final List<NodeNetwork> nodes = new ArrayList<>();

    private LocalNetwork(String name) {
        this.name = name;
    }

    /** Creates a network with a namespace for each of the given number of nodes. */
    static LocalNetwork create(int count, RandomGenerator random) throws IOException {
        // An interface name has at most 15 characters, and a process ID has up to 7.
        var drawn = Integer.toString(random.nextInt(RADIX, DRAWN_MAX), RADIX);
        var network = new LocalNetwork("q" + ProcessHandle.current().pid() + drawn);
        try {
            network.setUp(count, random);
            return network;
        } catch (IOException | RuntimeException e) {
            network.close();
            throw e;
        }
    }

    private void setUp(int count, RandomGenerator random) throws IOException {
        setUp(List.of("ip", "link", "add", name, "type", "bridge"), List.of("ip", "link", "delete", name));
        ip("link", "set", name, "up");
        var subnet = takeSubnet(random);
        var addresses = IntStream.range(0, count)
                .mapToObj(n -> subnet.address(FIRST_OF_NODES + n))
                .toList();
        for (int n = 0; n < count; n++) {
            var own = addresses.get(n);
            attach(name + "n" + (n + 1), own);
            nodes.add(new NodeNetwork(
                    name + "n" + (n + 1),
                    own,
                    addresses.stream().filter(address -> !address.equals(own)).toList()));
        }
    }

    private void attach(String namespace, String address) throws IOException {
        setUp(List.of("ip", "netns", "add", namespace), List.of("ip", "netns", "delete", namespace));
        // Delete the host end of the veth pair explicitly, because the namespace lives on as long as any connection in
        // it does.
        setUp(
                List.of("ip", "link", "add", namespace, "type", "veth", "peer", "name", INTERFACE, "netns", namespace),
                List.of("ip", "link", "delete", namespace));
        ip("link", "set", namespace, "master", name, "up");
        ip("-n", namespace, "link", "set", "lo", "up");
        ip("-n", namespace, "address", "add", address + "/" + PREFIX_LENGTH, "dev", INTERFACE);
        ip("-n", namespace, "link", "set", INTERFACE, "up");
    }

    /**
     * Claims a random free subnet. If another run claims the same one concurrently, both detect the conflict and try
     * again.
     */
    private Subnet takeSubnet(RandomGenerator random) throws IOException {
        for (int i = 0; i < TRIES_MAX; i++) {
            var subnet = new Subnet(random.nextInt(2), random.nextInt(1 << 8), random.nextInt(SUBNET) * SUBNET);
            if (interfacesIn(subnet) > 0) {
                continue;
            }
            ip("address", "add", subnet.address(1) + "/" + PREFIX_LENGTH, "dev", name);
            if (interfacesIn(subnet) == 1) {
                return subnet;
            }
            ip("address", "flush", "dev", name);
        }
        throw new ClusterFailure(
                "no free subnet was found in 198.18.0.0/15 for the virtual network of the test cluster");
    }

    private static long interfacesIn(Subnet subnet) throws SocketException {
        return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(subnet::contains)
                .count();
    }

    private void setUp(List<String> command, List<String> undoing) throws IOException {
        SystemCommand.run(command);
        undo.push(undoing);
    }

    private static void ip(String... words) throws IOException {
        var command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        SystemCommand.run(command);
    }

    List<NodeNetwork> nodes() {
        return List.copyOf(nodes);
    }

    /** Removes the network. A step that cannot be undone is logged, and the remaining steps are still undone. */
    @Override
    public void close() {
        while (!undo.isEmpty()) {
            var words = undo.pop();
            try {
                SystemCommand.run(words);
            } catch (IOException e) {
                LOG.warn(
                        "Failed to clean up a network resource of the test cluster; it may have to be removed "
                                + "manually: {}",
                        e.getMessage());
            }
        }
    }

    /** A subnet of sixteen IP addresses. */
    private record Subnet(int second, int third, int first) {
        String address(int number) {
            return "198." + (18 + second) + "." + third + "." + (first + number);
        }

        boolean contains(InetAddress address) {
            var text = address.getHostAddress();
            return IntStream.range(0, SUBNET).anyMatch(number -> address(number).equals(text));
        }
    }
}
