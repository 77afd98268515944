/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The faults, each in one class that injects and repairs it.
 *
 * <p>To add a fault:
 *
 * <ol>
 *   <li>Implement {@code Fault}. Call {@code FaultContext.markDisruption()} just before causing it, wait for service if
 *       the cluster must tolerate it, repair it, and return when the cluster is healthy. Take random choices from
 *       {@code FaultContext.random()}.
 *   <li>Throw a {@code FaultFailure} for a violated guarantee, and pass a missed deadline to
 *       {@code FaultContext.reportLimitViolation}. Wait for the end of an outage with {@code FaultWaits.until}, and for
 *       a condition on which safety depends with {@code FaultWaits.require}.
 *   <li>Declare what it needs from the machine as a {@code FaultPrerequisite}, and install that in
 *       {@code .ci/install-tools}.
 *   <li>Register it in {@code FaultCatalog}, and add it to a long group in {@code FaultPlan}.
 * </ol>
 */
@NullMarked
package io.quorummq.torture.fault;

import org.jspecify.annotations.NullMarked;
