/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.message.OpenWire;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManagerFactory;

/** Determines which protocols an acceptor serves: those that it lists and that this installation provides. */
@SuppressWarnings("deprecation") // "protocol" is the deprecated key for the protocol list; old files still use it.
public record AcceptorProtocols(Set<String> known) {
    /**
     * Protocols that are ignored if unavailable. Artemis' default files list them, so their presence does not mean that
     * anyone uses them.
     */
    private static final Set<String> PASSED_OVER = Set.of("HORNETQ", OpenWire.PROTOCOL);

    /** Returns the protocols available in this installation. */
    @SuppressWarnings("rawtypes") // The service is declared with a raw type.
    static AcceptorProtocols ofThisInstallation() {
        var known = new TreeSet<>(Set.of("CORE"));
        for (var factory : ServiceLoader.load(ProtocolManagerFactory.class)) {
            known.addAll(Arrays.asList(factory.getProtocols()));
        }
        return new AcceptorProtocols(known);
    }

    /** Returns the protocols that an acceptor lists. An empty list means that it serves all protocols. */
    static List<String> listedProtocols(TransportConfiguration acceptor) {
        return Stream.of(TransportConstants.PROTOCOLS_PROP_NAME, TransportConstants.PROTOCOL_PROP_NAME)
                .map(key -> acceptor.getParams().get(key))
                .filter(list -> list != null)
                .flatMap(list -> Arrays.stream(list.toString().split(",", -1)))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Returns whether the acceptor serves the given protocol. */
    public static boolean serves(TransportConfiguration acceptor, String protocol) {
        var named = listedProtocols(acceptor);
        return named.isEmpty() || named.contains(protocol);
    }

    /**
     * Removes unavailable protocols that can be ignored from the acceptors' lists. An acceptor with no protocols left
     * is removed, because Artemis would otherwise open it for all protocols.
     *
     * @return a description of what was removed
     */
    List<String> removeUnavailable(Configuration artemis) {
        var unavailable = new TreeSet<String>();
        var closed = new ArrayList<String>();
        var open = new LinkedHashSet<TransportConfiguration>();
        for (var acceptor : artemis.getAcceptorConfigurations()) {
            var words = listedProtocols(acceptor);
            var left = words.stream()
                    .filter(word -> known.contains(word) || !PASSED_OVER.contains(word))
                    .toList();
            words.stream().filter(word -> !left.contains(word)).forEach(unavailable::add);
            if (left.size() < words.size()) {
                acceptor.getParams().remove(TransportConstants.PROTOCOL_PROP_NAME);
                acceptor.getParams().put(TransportConstants.PROTOCOLS_PROP_NAME, String.join(",", left));
            }
            if (left.isEmpty() && !words.isEmpty()) {
                closed.add(acceptor.getName());
            } else {
                open.add(acceptor);
            }
        }
        artemis.setAcceptorConfigurations(open);
        if (unavailable.isEmpty()) {
            return List.of();
        }
        return List.of("acceptors ignore " + String.join(" and ", unavailable) + " (not available in this installation)"
                + (closed.isEmpty()
                        ? ""
                        : "; acceptors disabled because they have no other protocol: " + String.join(", ", closed)));
    }
}
