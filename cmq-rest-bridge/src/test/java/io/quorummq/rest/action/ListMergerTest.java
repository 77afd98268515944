/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares merged pages with the pages of one sorted list. */
final class ListMergerTest {
    private static final Comparator<Map<String, Object>> ORDER = ListMerger.byNumber("key");

    @ParameterizedTest
    @CsvSource({"2, 1000000, false", "5, 1000000, true", "16, 1000000, false", "5, 3, false"})
    void everyPageEqualsThatOfTheWholeList(int shardCount, int keys, boolean isByRange) {
        var shards = FakeShards.of(shardCount, 1500, keys, isByRange);
        var whole = shards.whole();

        for (var offset = 0; offset < 1600; offset += 7) {
            var page = page(shards, offset, 20);

            assertThat(page.get("list")).as("offset %d", offset).isEqualTo(new Page.Window(offset, 20).of(whole));
            assertThat(ListMerger.number(page, "total")).isEqualTo(1500);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200, 10_000, 25_000, 49_950, Integer.MAX_VALUE})
    void pageOfALongListTransfersASmallPartOfIt(int offset) {
        var shards = FakeShards.of(5, 50_000, 1_000_000, true);

        var page = page(shards, offset, 50);

        assertThat(page.get("list")).isEqualTo(new Page.Window(offset, 50).of(shards.whole()));
        assertThat(shards.transferred).isLessThan(4000);
    }

    @Test
    void splitBetweenTheTwoRoundsDoesNotShiftThePage() {
        var shards = FakeShards.of(2, 2000, 1_000_000, true);
        var whole = shards.whole();
        shards.afterFirstRound = () -> {
            var first = shards.lists.get(0);
            shards.lists.set(0, first.subList(500, first.size()));
            shards.lists.add(first.subList(0, 500));
        };

        assertThat(page(shards, 700, 50).get("list")).isEqualTo(whole.subList(700, 750));
    }

    @Test
    void countsAreAddedUpButTimesAndFlagsAreNot() {
        var totals = ReplyMerger.totals(List.of(
                Map.of("messages", 2, "timeMillis", 10L, "oldestMillis", 0L, "counting", 1),
                Map.of("messages", 3, "timeMillis", 12L, "oldestMillis", 8L, "counting", 1),
                Map.of("messages", 4, "timeMillis", 11L, "oldestMillis", 5L, "counting", 0)));

        assertThat(totals).isEqualTo(Map.of("messages", 9L, "timeMillis", 12L, "oldestMillis", 5L, "counting", 1L));
    }

    private static Map<String, Object> page(FakeShards shards, int offset, int limit) {
        return new ListMerger("list", "total", ORDER, offset, limit)
                .merge(shards)
                .toCompletableFuture()
                .join()
                .members();
    }

    private static final class FakeShards implements ReplyMerger.Shards {
        final List<List<Map<String, Object>>> lists = new ArrayList<>();
        Runnable afterFirstRound = () -> {};
        int transferred;

        /** Distributes items with random keys, either by ranges of their keys or at random. */
        static FakeShards of(int count, int items, int keys, boolean isByRange) {
            var random = new Random(1);
            var shards = new FakeShards();
            IntStream.range(0, count).forEach(shard -> shards.lists.add(new ArrayList<>()));
            for (var i = 0; i < items; i++) {
                var key = random.nextInt(keys);
                shards.lists
                        .get(isByRange ? key * count / keys : random.nextInt(count))
                        .add(Map.of("key", key, "id", i));
            }
            shards.lists.forEach(list -> list.sort(ORDER));
            return shards;
        }

        List<Map<String, Object>> whole() {
            return lists.stream().flatMap(List::stream).sorted(ORDER).toList();
        }

        @Override
        public int count() {
            return lists.size();
        }

        @Override
        public CompletionStage<SortedMap<Integer, Map<String, Object>>> ask(IntFunction<Page.Window> windows) {
            SortedMap<Integer, Map<String, Object>> replies = new TreeMap<>();
            for (var shard = 0; shard < count(); shard++) {
                var items = windows.apply(shard).of(lists.get(shard));
                transferred += items.size();
                replies.put(shard, Map.of("total", lists.get(shard).size(), "list", items));
            }
            afterFirstRound.run();
            afterFirstRound = () -> {};
            return CompletableFuture.completedStage(replies);
        }
    }
}
