package io.siterecovery.platform.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TimeSliceTest {

  @Test
  void threads_that_never_wait_leave_processors_to_others() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    CountDownLatch busy = new CountDownLatch(Runtime.getRuntime().availableProcessors());
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      Thread.startVirtualThread(() -> {
        TimeSlice slice = new TimeSlice();
        busy.countDown();
        while (!over.get()) {
          slice.run(TimeSliceTest::work);
        }
      });
    }
    try {
      assertThat(busy.await(20, TimeUnit.SECONDS)).isTrue();
      CountDownLatch ran = new CountDownLatch(1);
      Thread.startVirtualThread(ran::countDown);
      assertThat(ran.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      over.set(true);
    }
  }

  private static void work() {
    long end = System.nanoTime() + 100_000;
    while (System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }
}
