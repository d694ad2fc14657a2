package io.siterecovery.sandbox.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabFilesTest {

  @TempDir Path folder;

  @BeforeEach
  void supplyAll() throws IOException {
    for (String name :
        List.of("vmlinuz", "bin/busybox", "bin/drbdsetup", "bin/drbdmeta", "bin/drbdadm")) {
      write(name, "");
    }
    module("extra/drbd.ko", "9.3.3", "lru-cache");
    module("extra/drbd_transport_tcp.ko", "9.3.3", "drbd");
    module("kernel/block/drbd.ko", "8.4.11", "");
    module("kernel/lib/lru-cache.ko", "", "");
    module("kernel/virtio_blk.ko", "", "virtio");
    module("kernel/virtio.ko", "", "");
    module("kernel/unrelated.ko", "", "absent");
  }

  @Test
  void takes_drbd_9_and_loads_each_module_after_those_it_needs() {
    LabFiles files = LabFiles.in(folder);
    assertThat(files.modules().keySet())
        .containsExactly("virtio", "virtio_blk", "lru_cache", "drbd", "drbd_transport_tcp");
    assertThat(files.modules()).containsEntry("drbd", folder.resolve("modules/extra/drbd.ko"));
  }

  @Test
  void the_kernels_own_drbd_will_not_do() throws IOException {
    Files.delete(folder.resolve("modules/extra/drbd.ko"));
    assertThatThrownBy(() -> LabFiles.in(folder))
        .hasMessageContaining("lacks modules/drbd.ko of DRBD 9.\n");
  }

  @Test
  void names_all_that_is_missing_and_where_to_get_it() throws IOException {
    Files.delete(folder.resolve("bin/drbdmeta"));
    Files.delete(folder.resolve("modules/kernel/lib/lru-cache.ko"));
    assertThatThrownBy(() -> LabFiles.in(folder))
        .hasMessageContaining("lacks bin/drbdmeta, modules/lru_cache.ko.")
        .hasMessageEndingWith(LabFiles.WHERE_TO_GET);
  }

  private void module(String name, String version, String depends) throws IOException {
    write(
        "modules/" + name,
        "ELF\0srcversion=9.0\0version=%s\0depends=%s\0".formatted(version, depends));
  }

  private void write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }
}
