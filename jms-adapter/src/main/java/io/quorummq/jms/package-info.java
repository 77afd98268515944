/* SPDX-License-Identifier: Apache-2.0 */
/** The client library with which JMS applications connect to QuorumMQ. */
@NullMarked
package io.quorummq.jms;

import org.jspecify.annotations.NullMarked;
