package io.siterecovery.platform.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TenantPermitsTest {

  @Test
  void a_tenant_that_uses_all_permits_leaves_the_reserve_to_others() {
    TenantPermits permits = new TenantPermits(10, 2);
    for (int i = 0; i < 10; i++) {
      assertThat(permits.tryAcquire("loud")).isTrue();
    }
    assertThat(permits.tryAcquire("loud")).isFalse();
    assertThat(permits.tryAcquire("quiet")).isTrue();
    assertThat(permits.tryAcquire("quiet")).isTrue();
    assertThat(permits.tryAcquire("quiet")).isFalse();
    for (int i = 0; i < 3; i++) {
      permits.release("loud");
    }
    assertThat(permits.tryAcquire("quiet")).isTrue();
  }
}
