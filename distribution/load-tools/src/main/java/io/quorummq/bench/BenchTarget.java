/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.credential.Credential;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A broker to benchmark, described by a name for the report, a protocol, a URI and a login. */
record BenchTarget(
        String name,
        Protocol protocol,
        String uri,
        Optional<Credential> login,
        @Nullable KeyGuard guard) {
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]+)=(.+)");
    private static final Pattern LOGIN_IN_URI = Pattern.compile("([a-z]+://)([^:@/?]+):([^@/?]*)@(.+)");
    private static final Pattern PASSWORD_OPTION = Pattern.compile("(?i)(password=)[^&;,)]*");

    BenchTarget(String name, Protocol protocol, String uri, Optional<Credential> login) {
        this(name, protocol, uri, login, null);
    }

    /**
     * Parses {@code NAME=URI}. A login in the URI ({@code scheme://user:password@host}) takes precedence over the given
     * one.
     */
    static BenchTarget parse(String text, Optional<Credential> login) {
        var named = NAMED.matcher(text);
        if (!named.matches()) {
            throw new IllegalArgumentException("--target=" + text + ", allowed: NAME=URI");
        }
        return of(named.group(1), named.group(2), Optional.empty(), login);
    }

    /** Creates a target from its URI. If no protocol is given, it is derived from the URI's scheme. */
    static BenchTarget of(String name, String uri, Optional<Protocol> protocol, Optional<Credential> login) {
        var inUri = LOGIN_IN_URI.matcher(uri);
        if (inUri.matches()) {
            var own = new Credential(inUri.group(2), inUri.group(3));
            var plain = inUri.group(1) + inUri.group(4);
            return new BenchTarget(name, protocol.orElseGet(() -> Protocol.ofUri(plain)), plain, Optional.of(own));
        }
        return new BenchTarget(name, protocol.orElseGet(() -> Protocol.ofUri(uri)), uri, login);
    }

    /** Returns this target for a login that is the key of an instance directory. */
    BenchTarget guarded() {
        return new BenchTarget(name, protocol, uri, login, new KeyGuard(uri));
    }

    /** Returns the URI for reports and errors, without the passwords of key stores and trust stores. */
    String maskedUri() {
        return PASSWORD_OPTION.matcher(uri).replaceAll("$1***");
    }

    /** The protocols that the benchmark supports. */
    enum Protocol {
        CMQ("http://127.0.0.1:8080"),
        CORE("tcp://127.0.0.1:61616"),
        AMQP("amqp://127.0.0.1:5672");

        private final String defaultUri;

        Protocol(String defaultUri) {
            this.defaultUri = defaultUri;
        }

        String defaultUri() {
            return defaultUri;
        }

        static Protocol ofUri(String uri) {
            if (uri.startsWith("http://") || uri.startsWith("https://")) {
                return CMQ;
            }
            if (uri.startsWith("amqp") || uri.startsWith("failover:")) {
                return AMQP;
            }
            if (uri.startsWith("tcp://") || uri.startsWith("(tcp://") || uri.startsWith("vm://")) {
                return CORE;
            }
            throw new IllegalArgumentException("uri=" + uri
                    + ", allowed: http(s)://... (CMQ), tcp://... (core), amqp(s)://... or failover:(...) (AMQP)");
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
