/* SPDX-License-Identifier: Apache-2.0 */
/** The listening sockets, settings and memory limits that the HTTP and TCP protocols share. */
@NullMarked
package io.quorummq.rest.transport;

import org.jspecify.annotations.NullMarked;
