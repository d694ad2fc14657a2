package io.siterecovery.pgctl.failover.site;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The results of running one task for many groups. A failed task does not block the others.
 *
 * @param done the results, in the order of the groups
 * @param failed the groups without a result
 */
record Attempts<A, B>(Map<A, B> done, Map<A, Failure> failed) {

  /** Maximum number of concurrent tasks. */
  static final int MAX_CONCURRENT = 16;

  /** The outcome of one task. */
  private record Result<B>(@Nullable B value, @Nullable Failure failure) {

    boolean isUnreachable() {
      return failure != null && failure.kind() == Failure.Kind.UNREACHABLE;
    }
  }

  /**
   * Runs the task for each element, in batches. Once a whole batch finds the API server
   * unreachable, the remaining elements fail immediately instead of timing out one batch after
   * another.
   *
   * @throws Failure the first failure, if no task succeeded
   */
  static <A, B> Attempts<A, B> of(List<A> all, Function<A, B> task) {
    Attempts<A, B> attempts = new Attempts<>(new LinkedHashMap<>(), new LinkedHashMap<>());
    Optional<Failure> unreachable = Optional.empty();
    for (int from = 0; from < all.size(); from += MAX_CONCURRENT) {
      List<A> part = all.subList(from, Math.min(all.size(), from + MAX_CONCURRENT));
      if (unreachable.isPresent()) {
        Failure common = unreachable.get();
        part.forEach(one -> attempts.failed.put(one, common));
        continue;
      }
      List<Callable<Result<B>>> tasks = new ArrayList<>();
      part.forEach(one -> tasks.add(() -> attempt(one, task)));
      List<Result<B>> results = Parallel.run(tasks);
      for (int i = 0; i < part.size(); i++) {
        attempts.add(part.get(i), results.get(i));
      }
      if (results.stream().allMatch(Result::isUnreachable)) {
        unreachable = Optional.ofNullable(results.getFirst().failure());
      }
    }
    if (attempts.done.isEmpty() && !attempts.failed.isEmpty()) {
      throw attempts.failed.values().iterator().next();
    }
    return attempts;
  }

  private static <A, B> Result<B> attempt(A one, Function<A, B> task) {
    try {
      return new Result<>(task.apply(one), null);
    } catch (Failure e) {
      return new Result<>(null, e);
    }
  }

  private void add(A one, Result<B> result) {
    if (result.value() != null) {
      done.put(one, result.value());
    } else if (result.failure() != null) {
      failed.put(one, result.failure());
    }
  }
}
