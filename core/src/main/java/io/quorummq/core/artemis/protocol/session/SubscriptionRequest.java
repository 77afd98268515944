/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * The subscription that Artemis is about to look up for a client, if its protocol knows that in advance.
 *
 * @param name the name of its queue in this protocol
 * @param truncatedName the name that Artemis will ask for instead, if it cuts the name off at a bar. Otherwise equal to the name.
 * @param otherName the name under which another client library would have created it
 * @param topic null if the client has named none
 * @param filter the text with which Artemis will compare the stored filter
 */
public record SubscriptionRequest(
        SimpleString name,
        SimpleString truncatedName,
        SimpleString otherName,
        @Nullable SimpleString topic,
        @Nullable SimpleString filter) {}
