/* SPDX-License-Identifier: Apache-2.0 */
/** Implements CMQ's TCP protocol, whose protobuf frames map to the actions of the HTTP API. */
@NullMarked
package io.quorummq.rest.tcp;

import org.jspecify.annotations.NullMarked;
