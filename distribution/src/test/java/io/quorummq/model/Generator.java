/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import io.quorummq.model.Scenario.Flag;
import io.quorummq.model.Scenario.Removal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates rounds from a seed, and prefers the scenarios that combine things which have not met yet, in pairs or triples. */
final class Generator {
    private static final int SCENARIOS_PER_ROUND = 56;
    private static final int CANDIDATES = 100;
    private static final int ATTEMPTS_PER_CHAIN = 200;

    /** Most chains do not fit a given target, whatever their other dimensions are. */
    private static final int ATTEMPTS_PER_TARGET = 20;

    /** Several copies of each huge message are in memory at once. */
    private static final int HUGE_SCENARIOS_MAX = 3;

    /** A new pair is worth as much as this many new triples. */
    private static final int TRIPLES_PER_PAIR = 50;

    private static final int SURVEYED_ROUNDS = 3_000;

    /** Only the assembled product has OpenWire, so each round sends over it to a queue in each of these states. */
    private static final List<Feature> OPENWIRE_TARGETS = List.of(
            Feature.MISSING_TARGET,
            Feature.DISABLED_TARGET,
            Feature.FILTERED_TARGET,
            Feature.DROPPING_TARGET,
            Feature.FULL_QUEUE);

    private final SplittableRandom random;
    private final Set<Feature> focus;
    private final Set<String> covered = new HashSet<>();
    private final Set<Long> coveredTriples = new HashSet<>();
    private int rounds;

    /** Creates a generator whose random scenarios have one of the given features, if any are given. */
    Generator(long seed, Set<Feature> focus) {
        this.focus = focus;
        random = new SplittableRandom(seed);
    }

    /** Returns the pairs that can meet in a scenario, by drawing so many scenarios that each of them appears. */
    static Set<String> possiblePairs() {
        var survey = new Generator(0, Set.of());
        for (var n = 0; n < SURVEYED_ROUNDS; n++) {
            var round = survey.emptyRound(true);
            Stream.generate(() -> survey.scenario(round, true))
                    .limit(10)
                    .forEach(any -> survey.covered.addAll(round.pairsOf(any)));
        }
        return survey.covered;
    }

    Set<String> coveredPairs() {
        return covered;
    }

    /**
     * Returns the next round.
     *
     * @param mayBeLong whether it may have three nodes, or wait for delays of minutes
     */
    Round next(boolean mayBeLong) {
        var round = emptyRound(mayBeLong);
        var mayWait = mayBeLong && random.nextInt(3) == 0;
        var scenarios = new ArrayList<>(openWireSends(round));
        scenarios.addAll(acrossShards(round));
        rounds++;
        while (scenarios.size() < SCENARIOS_PER_ROUND) {
            var mayBeHuge =
                    scenarios.stream().filter(any -> any.size().isHuge()).count() < HUGE_SCENARIOS_MAX;
            // The scenarios that are left to chance repeat the common combinations in other circumstances.
            var best = Stream.generate(() -> scenario(round, mayWait))
                    .filter(any -> mayBeHuge || !any.size().isHuge())
                    .filter(any -> focus.isEmpty() || any.features().stream().anyMatch(focus::contains))
                    .limit(random.nextBoolean() ? CANDIDATES : 1)
                    .map(any -> Map.entry(any, novelty(round, any)))
                    .max(Map.Entry.comparingByValue())
                    .orElseThrow()
                    .getKey();
            covered.addAll(round.pairsOf(best));
            round.triplesOf(best).forEach(coveredTriples::add);
            scenarios.add(best);
        }
        return round.with(scenarios);
    }

    /** In three rounds, each state meets each form of a name that the tenant can use. */
    private List<Scenario> openWireSends(Round round) {
        var chains = new ArrayList<>(List.of(List.of(Feature.WRONG_QUEUE_NAME)));
        for (var state : OPENWIRE_TARGETS) {
            var forms = List.of(
                    List.of(state), List.of(state, Feature.PREFIXED_NAME), List.of(state, Feature.QUALIFIED_NAME));
            chains.add(forms.get((rounds + chains.size()) % forms.size()));
        }
        return chains.stream()
                .filter(features -> !(round.isOwnTenant() && features.contains(Feature.PREFIXED_NAME)))
                .map(features -> Stream.generate(() -> scenario(features))
                        .filter(any -> any.sender() == Protocol.OPENWIRE && new ScenarioRules(round, any).allow())
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    /** Returns the scenarios that need a certain client in a certain zone, which chance would rarely give them. */
    private List<Scenario> acrossShards(Round round) {
        var scenarios = new ArrayList<Scenario>();
        for (var library : List.of(Protocol.CORE, Protocol.AMQP, Protocol.OPENWIRE)) {
            scenarios.add(toZoneB(round, Feature.NO_LOCAL, any -> any.receiver() == library));
        }
        if (round.recreatesTenant()) {
            // The first send is forwarded, and the second is not.
            scenarios.add(
                    toZoneB(round, Feature.DUPLICATE_ID, any -> any.sender().isJms()));
        }
        return scenarios;
    }

    private Scenario toZoneB(Round round, Feature feature, Predicate<Scenario> condition) {
        return Stream.generate(() -> scenario(List.of(feature)))
                .filter(any -> any.zones().equals("ab") && any.size() == Size.SMALL && any.removal() == Removal.NONE)
                .filter(any -> condition.test(any) && new ScenarioRules(round, any).allow())
                .findFirst()
                .orElseThrow();
    }

    private long novelty(Round round, Scenario scenario) {
        var pairs = round.pairsOf(scenario).stream().filter(pair -> !covered.contains(pair));
        var triples = round.triplesOf(scenario).filter(triple -> !coveredTriples.contains(triple));
        return pairs.count() * TRIPLES_PER_PAIR + triples.count();
    }

    private Round emptyRound(boolean mayHaveThreeNodes) {
        var isOwnTenant = random.nextInt(4) == 0;
        var disruptions = new ArrayList<Disruption>();
        if (isOwnTenant && random.nextBoolean()) {
            disruptions.add(Disruption.RECREATED_TENANT);
        }
        while (disruptions.size() < Scenario.STEPS - 1) {
            // Few scenarios use the steps in the middle, while all have messages at rest before the last one.
            var isQuiet = disruptions.size() >= Scenario.SEND_STEPS && random.nextBoolean();
            var next = isQuiet && disruptions.size() < Scenario.STEPS - 2 ? Disruption.NONE : any(Disruption.values());
            if (disruptions.isEmpty() && random.nextInt(3) == 0) {
                // Only a change of routes between the two sends can reorder messages.
                next = any(Disruption.SPLIT, Disruption.SPLIT, Disruption.MOVED_LOGIN);
            }
            var isPossible = switch (next) {
                case SPLIT -> !disruptions.contains(next);
                case FAILOVER -> mayHaveThreeNodes && random.nextBoolean();
                case RECREATED_TENANT -> false;
                default -> true;
            };
            if (isPossible) {
                disruptions.add(next);
            }
        }
        return new Round(isOwnTenant, disruptions, List.of());
    }

    private Scenario scenario(Round round, boolean mayWait) {
        // The features are chosen first, or else those with many restrictions would be rare.
        var target = sometimes(Feature.Kind.TARGET);
        while (true) {
            // Only a link lets a message cross between shards on its way, so half of the scenarios begin with one.
            var paths = Stream.concat(
                            Stream.generate(() -> any(Feature.values()))
                                    .filter(Feature::leadsToNextDestination)
                                    .limit(random.nextInt(2)),
                            Stream.generate(() -> any(Feature.values())))
                    .filter(feature -> mayWait || !feature.takesMinutes())
                    .filter(feature -> feature.isPartOfChain() || feature.kind() == Feature.Kind.OPTION)
                    .distinct()
                    .limit(random.nextInt(1, Scenario.FEATURES_MAX + 1));
            // A backlog changes how every other feature works, so half of the scenarios have one in addition.
            var backlog = Stream.of(any(Feature.PAGING, Feature.FULL_QUEUE)).filter(any -> random.nextBoolean());
            var features = Stream.of(paths, backlog, sometimes(Feature.Kind.NAME).stream(), target.stream())
                    .flatMap(part -> part)
                    .distinct()
                    .toList();
            var found = Stream.generate(() -> scenario(features))
                    .limit(target.isEmpty() ? ATTEMPTS_PER_CHAIN : ATTEMPTS_PER_TARGET)
                    .filter(any -> new ScenarioRules(round, any).allow())
                    .findFirst();
            if (found.isPresent()) {
                return found.get();
            }
        }
    }

    /** Returns a feature of this kind in one of four calls. */
    private Optional<Feature> sometimes(Feature.Kind kind) {
        return Stream.generate(() -> any(Feature.values()))
                .filter(feature -> feature.kind() == kind)
                .findFirst()
                .filter(any -> random.nextInt(4) == 0);
    }

    private Scenario scenario(List<Feature> features) {
        var flags = EnumSet.noneOf(Flag.class);
        Stream.of(Flag.values()).filter(flag -> random.nextInt(5) < 2).forEach(flags::add);
        var names =
                2 + features.stream().filter(Feature::leadsToNextDestination).count();
        var zones = Stream.generate(() -> any("a", "b", "c")).limit(names).collect(Collectors.joining());
        var removal = random.nextInt(4) == 0 ? any(Removal.CLEAR, Removal.RECREATE) : Removal.NONE;
        var steps = Scenario.SEND_STEPS
                + (int) features.stream().filter(Feature::needsClient).count();
        return new Scenario(
                any(Protocol.values()),
                any(Protocol.values()),
                any(Size.values()),
                flags,
                features,
                zones,
                removal,
                removal == Removal.NONE ? 0 : random.nextInt(steps),
                random.nextLong());
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
