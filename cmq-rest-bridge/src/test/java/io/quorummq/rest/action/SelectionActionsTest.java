/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SelectionActionsTest {
    private final ActionRegistry actions = new ActionRegistry(List.of());

    @ParameterizedTest
    @CsvSource({
        "DiscardMessages, text, x, true",
        "DiscardMessages, untilMillis, 1, true",
        "DiscardMessages, state, delayed, true",
        "DiscardMessages, selector, a = 1, false",
        "MoveMessages, removeProperty.0, a, true",
        "MoveMessages, msgBody, a, true",
        "BrowseMessages, state, delayed, false",
        "BrowseMessages, state, all, true",
        "SetQueueAttributes, ifRevision, a, true",
        "DeleteTenant, ifRevision.0, a, true",
        "SetSubscriptionAttributes, clearFilterTags, 1, true",
        "SetSubscriptionAttributes, filterTag.0, a, false",
        "SetSubscriptionAttributes, owner, shop, true",
        "Subscribe, owner, shop, true",
        "CreateQueue, timedDeduplication, 1, true",
        "CreateQueue, visibilityTimeout, 1, false",
        "SetQueueAttributes, retryDelayMillis, 0, true",
        "SetQueueAttributes, retryDelayMillis, none, false",
        "SendMessage, msgBody, a, false"
    })
    void requestThatTheLastReleaseWouldMisreadHasAnotherName(
            String action, String parameter, String value, boolean isRenamed) {
        var name = SelectionActions.nameOf(action, Map.of(parameter, value));

        assertThat(!name.equals(action)).isEqualTo(isRenamed);
        assertThat(actions.named(name)).isSameAs(actions.named(action));
    }
}
