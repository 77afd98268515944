/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.ALLOWABLE_ACCEPTOR_KEYS;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.ALLOWABLE_CONNECTOR_KEYS;
import static org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants.SSL_ENABLED_PROP_NAME;

import io.quorummq.core.artemis.tls.AcceptorTlsSource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Finds mistakes in the TLS options of an acceptor or connector. Artemis ignores them silently, often leaving the port unencrypted. */
final class TlsOptions {
    private static final int TYPOS_MAX = 2;

    private static final Pattern ABOUT_TLS = Pattern.compile(
            "(?i)^(use|enabled?|need|want|require)?[-_]?(ssl|tls)|(key|trust)[-_]?store|client[-_]?auth|cipher"
                    + "|^(enabledProtocols|keyPassword|verifyHost|sniHost|crlPath|trustAll)$");

    private static final Set<String> BOOLEANS = Set.of(
            SSL_ENABLED_PROP_NAME, "sslAutoReload", "needClientAuth", "wantClientAuth", "verifyHost", "trustAll");

    private static final List<String> KNOWN = Stream.concat(
                    ALLOWABLE_ACCEPTOR_KEYS.stream(), ALLOWABLE_CONNECTOR_KEYS.stream())
            .distinct()
            .sorted()
            .toList();

    private TlsOptions() {}

    /** Returns a description of each mistake, keyed by option. */
    static Map<String, String> mistakesIn(TransportConfiguration transport) {
        var mistakes = new TreeMap<String, String>();
        var params = transport.getParams();
        transport.getCombinedParams().forEach((option, value) -> {
            if (!KNOWN.contains(option)) {
                misspelling(option).ifPresent(text -> mistakes.put(option, text));
            } else if (!params.containsKey(option) && isAboutTls(option)) {
                mistakes.put(option, "TLS option " + option + " has no effect in this place");
            } else if (BOOLEANS.contains(option) && !String.valueOf(value).matches("(?i)true|false")) {
                mistakes.put(option, option + " is '" + value + "', which is read as false; allowed: true or false");
            }
        });
        if (mistakes.isEmpty() && !params.containsKey(SSL_ENABLED_PROP_NAME)) {
            Stream.concat(AcceptorTlsSource.FILE_OPTIONS.stream(), Stream.of("needClientAuth"))
                    .filter(option -> params.containsKey(option) && !"false".equals(params.get(option)))
                    .findFirst()
                    .ifPresent(option -> mistakes.put(
                            option, option + " has no effect without sslEnabled=true: connections are not encrypted"));
        }
        return mistakes;
    }

    private static Optional<String> misspelling(String option) {
        var meant = KNOWN.stream()
                .filter(known -> distance(option, known) <= TYPOS_MAX)
                .min(Comparator.comparingInt(known -> distance(option, known)));
        if (!isAboutTls(option) && meant.filter(TlsOptions::isAboutTls).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("unknown TLS option " + option + " is ignored; "
                + meant.map(known -> "did you mean " + known + "?")
                        .orElse("TLS is configured with sslEnabled, keyStorePath and keyStorePassword"));
    }

    static boolean isAboutTls(String option) {
        return ABOUT_TLS.matcher(option).find();
    }

    private static int distance(String one, String other) {
        return LevenshteinDistance.getDefaultInstance()
                .apply(one.toLowerCase(Locale.ROOT), other.toLowerCase(Locale.ROOT));
    }
}
