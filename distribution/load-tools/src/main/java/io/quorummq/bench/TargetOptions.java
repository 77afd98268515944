/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.core.credential.Credential;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options that select the brokers to benchmark, with their protocols and logins. */
final class TargetOptions {
    @Option(
            names = "--target",
            paramLabel = "NAME=URI",
            description = {
                "Broker to measure. Repeatable; all targets are measured in turn within one run and"
                        + " compared with the first.",
                "Use http://... for CMQ, tcp://... for core and amqp://... for AMQP. The URI may"
                        + " include a login: amqp://USER:PASSWORD@HOST"
            })
    private List<String> targets = new ArrayList<>();

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "Protocol to use without --target: cmq, core or amqp (default: derived from --endpoint,"
                    + " otherwise cmq)")
    private @Nullable String protocol;

    @Option(
            names = {"--endpoint", "--uri"},
            paramLabel = "URI",
            description = "URI of the broker to use without --target (default: the protocol's standard port on"
                    + " 127.0.0.1)")
    private @Nullable String endpoint;

    @Option(names = "--user", paramLabel = "ID", description = "User name or secret ID; requires --password")
    private @Nullable String user;

    @Option(names = "--password", paramLabel = "KEY", description = "Password or secret key; requires --user")
    private @Nullable String password;

    @Mixin
    private LoginOptions login;

    TargetOptions(LoginOptions login) {
        this.login = login;
    }

    /**
     * Returns the targets. Throws {@code IllegalArgumentException} or {@code CredentialException} if a target or its
     * credential is invalid.
     */
    List<BenchTarget> targets() {
        var chosen = chosen();
        for (var target : chosen) {
            if (target.protocol() == BenchTarget.Protocol.CMQ && target.login().isEmpty()) {
                throw new IllegalArgumentException("target " + target.name()
                        + " uses CMQ, which requires signed requests: specify --user and --password, --home, or"
                        + " QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY");
            }
        }
        return chosen.stream()
                .map(target -> usesKeyOfInstance(target) ? target.guarded() : target)
                .toList();
    }

    private boolean usesKeyOfInstance(BenchTarget target) {
        return user == null
                && !login.isFromEnvironment()
                && target.login().isPresent()
                && target.login().equals(login.find());
    }

    private List<BenchTarget> chosen() {
        var credential = credential();
        if (targets.isEmpty()) {
            return List.of(single(credential));
        }
        if (protocol != null || endpoint != null) {
            throw new IllegalArgumentException("--target cannot be combined with --protocol or --endpoint");
        }
        var parsed = targets.stream()
                .map(text -> BenchTarget.parse(text, credential))
                .toList();
        if (parsed.stream().map(BenchTarget::name).distinct().count() < parsed.size()) {
            throw new IllegalArgumentException("--target: each target needs a unique name");
        }
        return parsed;
    }

    private BenchTarget single(Optional<Credential> credential) {
        var named = Optional.ofNullable(protocol).map(TargetOptions::protocol);
        if (endpoint != null) {
            return BenchTarget.of("server", endpoint, named, credential);
        }
        var chosen = named.orElse(BenchTarget.Protocol.CMQ);
        return BenchTarget.of("server", chosen.defaultUri(), Optional.of(chosen), credential);
    }

    private static BenchTarget.Protocol protocol(String name) {
        try {
            return BenchTarget.Protocol.valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--protocol=" + name + ", allowed: cmq, core, amqp", e);
        }
    }

    private Optional<Credential> credential() {
        if (user != null && password != null) {
            return Optional.of(new Credential(user, password));
        }
        if (user != null || password != null) {
            throw new IllegalArgumentException("--user and --password must be specified together");
        }
        return login.find();
    }
}
