/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Routes requests from all CMQ protocols to the leader. Requests and responses are represented as protocol-independent
 * data.
 */
@NullMarked
package io.quorummq.rest.request;

import org.jspecify.annotations.NullMarked;
