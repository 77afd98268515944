/* SPDX-License-Identifier: Apache-2.0 */
/** CMQ's TCP protocol: frames of protobuf that stand for the actions of the HTTP API. */
@NullMarked
package io.quorummq.rest.tcp;

import org.jspecify.annotations.NullMarked;
