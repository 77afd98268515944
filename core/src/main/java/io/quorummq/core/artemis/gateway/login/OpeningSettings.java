/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the engines would tell a new client of one acceptor.
 *
 * @param servesProtocol tests whether the acceptor serves a protocol, by its name in {@code broker.xml}
 * @param clock the system clock, by which core clients order topology updates
 */
public record OpeningSettings(
        Predicate<String> servesProtocol,
        Supplier<List<String>> saslMechanisms,
        Supplier<String> nodeId,
        InstantSource clock) {}
