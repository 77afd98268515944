/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Routes requests from all CMQ protocols to the leader. Requests and responses are represented as protocol-independent
 * data.
 *
 * <p>To add a protocol, with {@code CmqRequestHandler} as the model:
 *
 * <ol>
 *   <li>Parse each request into an {@code AuthenticatedRequest}: check its size, authenticate it, and map its
 *       parameters to the names that the actions use.
 *   <li>Pass that check to {@code RequestRouter.handle}, which waits for a leader, forwards the request and always
 *       responds. Represent the connection as a {@code ClientConnection}, so that a long poll ends when its client
 *       disconnects.
 *   <li>Report each request to {@code RequestRouter.inFlight()} until its response has been sent, because a stopping
 *       node waits for them.
 *   <li>Create the server in {@code CmqService}, and test it with a published client.
 * </ol>
 */
@NullMarked
package io.quorummq.rest.request;

import org.jspecify.annotations.NullMarked;
