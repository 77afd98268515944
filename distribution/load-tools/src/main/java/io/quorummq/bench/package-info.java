/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The load generator, which drives one or more brokers over CMQ, core or AMQP and reports throughput, latency and CPU
 * usage.
 */
@NullMarked
package io.quorummq.bench;

import org.jspecify.annotations.NullMarked;
