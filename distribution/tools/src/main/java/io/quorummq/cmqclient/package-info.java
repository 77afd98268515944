/* SPDX-License-Identifier: Apache-2.0 */
/** A small asynchronous client for the CMQ HTTP API, used by the CLI, the demo and the load generator. */
@NullMarked
package io.quorummq.cmqclient;

import org.jspecify.annotations.NullMarked;
