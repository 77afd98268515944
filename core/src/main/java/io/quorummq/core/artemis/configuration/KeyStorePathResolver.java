/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.remoting.impl.ssl.SSLSupport;

/**
 * Resolves key store paths as Artemis does: relative to the directory of {@code broker.xml}, which is on Artemis' class
 * path, or to the instance directory.
 */
record KeyStorePathResolver(Path home) {
    /** The transport parameters that hold the path of a key store or trust store. */
    static final List<String> KEYS =
            List.of(TransportConstants.KEYSTORE_PATH_PROP_NAME, TransportConstants.TRUSTSTORE_PATH_PROP_NAME);

    private static final Pattern URL = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]+:.*");

    void resolvePaths(Configuration artemis) {
        var acceptors = new ArrayList<>(artemis.getAcceptorConfigurations());
        Stream.concat(acceptors.stream(), artemis.getConnectorConfigurations().values().stream())
                .forEach(transport -> resolvePaths(transport.getParams()));
        // Rebuild the set, because changing an acceptor's parameters changes its hash code.
        artemis.setAcceptorConfigurations(new LinkedHashSet<>(acceptors));
    }

    private void resolvePaths(Map<String, Object> params) {
        for (var key : KEYS) {
            var named = params.get(key);
            if (named != null && isMissing(named.toString())) {
                Stream.of(home.resolve("etc"), home)
                        .map(directory -> directory.resolve(named.toString()))
                        .filter(Files::isRegularFile)
                        .findFirst()
                        .ifPresent(found -> params.put(key, found.toString()));
            }
        }
    }

    /**
     * Returns whether the value names a local file that cannot be read. URLs and stores held in a hardware device are
     * never reported as missing.
     */
    static boolean isMissing(String store) {
        return !store.isEmpty()
                && !store.equalsIgnoreCase(SSLSupport.NONE)
                && !URL.matcher(store).matches()
                && !Files.isReadable(Path.of(store));
    }
}
