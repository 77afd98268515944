/* SPDX-License-Identifier: Apache-2.0 */
/** The listening sockets, settings, memory limits and login limits that the HTTP and TCP servers share. */
@NullMarked
package io.quorummq.rest.transport;

import org.jspecify.annotations.NullMarked;
