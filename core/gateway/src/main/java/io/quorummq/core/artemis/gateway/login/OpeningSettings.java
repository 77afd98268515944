/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the engines would tell a new client of one acceptor.
 *
 * @param needsPasswords tells whether some logins can be verified only with the password itself
 * @param clock the system clock, by which core clients order topology updates
 */
public record OpeningSettings(
        AcceptorLogins acceptor, BooleanSupplier needsPasswords, Supplier<String> nodeId, InstantSource clock) {}
