/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Reproduces the defects of Apache Ratis 3.3.1 that QuorumMQ works around. None has been filed upstream. Each test runs
 * Ratis without the workarounds and passes while its defect exists. When one fails after an upgrade, check that the
 * defect is fixed, and then remove the test and the workaround.
 *
 * <p>Unless a test says otherwise, append composition and the installation of snapshots by Ratis are disabled. A notice
 * is the request with which a leader then tells a follower to fetch a snapshot.
 *
 * <p>These defects have no test, so an upgrade does not report when they change:
 *
 * <ul>
 *   <li>{@code LogAppenderBase.getNextIndexForInconsistency} returns to the match index, even if a snapshot ends before
 *       it ({@code PacedGrpc}).
 *   <li>{@code AwaitForSignal} forgets a signal that arrives just before {@code GrpcLogAppender.mayWait} waits
 *       ({@code PacedGrpc}).
 *   <li>{@code RaftServerProxy.handleJvmPause} cannot be disabled ({@code ProcessPauseMonitor}).
 *   <li>{@code StateMachineUpdater.run} only logs a failure to write {@code raft-meta.conf} ({@code FileStateMachine},
 *       {@code GroupCloseDetector}).
 *   <li>{@code writeRaftConfiguration} is not synchronized between a notice and an applied entry
 *       ({@code GuardedServer}).
 *   <li>{@code GrpcServicesImpl.startImpl} exits the JVM if its port is in use ({@code LocalNodeContext}).
 * </ul>
 */
package io.quorummq.replication.ratis.defect;
