package io.pekkoraft.admin.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests to whom a tool gives the token of a data directory. No socket is opened. */
class AdminTokenTest {
  private static final InetSocketAddress NODE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 8081);

  @TempDir Path data;

  @Test
  void each_start_writes_a_new_token_that_only_the_owner_can_read() throws IOException {
    AdminToken first = AdminToken.write(data, NODE);
    Files.setPosixFilePermissions(first.file(), PosixFilePermissions.fromString("rw-r--r--"));
    AdminToken second = AdminToken.write(data, NODE);
    assertThat(TokenFile.read(first.file())).isEqualTo(second.value()).isNotEqualTo(first.value());
    assertThat(Files.getPosixFilePermissions(second.file()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void the_token_goes_only_to_the_address_of_its_node() throws IOException {
    AdminToken token = AdminToken.write(Files.createDirectory(data.resolve("a +%'b")), NODE);
    assertThat(AdminToken.find(token.header(), NODE)).contains(token.value());
    assertThat(
            AdminToken.find(
                token.header(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 808)))
        .isEmpty();
    assertThat(AdminToken.find(token.header(), new InetSocketAddress("127.0.0.2", 8081))).isEmpty();
  }

  @Test
  void the_token_of_a_node_that_listens_at_all_addresses_stays_on_this_machine()
      throws IOException {
    AdminToken token = AdminToken.write(data, new InetSocketAddress("0.0.0.0", 8081));
    assertThat(AdminToken.find(token.header(), NODE)).contains(token.value());
    assertThat(AdminToken.find(token.header(), new InetSocketAddress("203.0.113.77", 8081)))
        .isEmpty();
  }

  @Test
  void a_refusal_that_names_another_file_gets_nothing() throws IOException {
    Path other = Files.writeString(data.resolve("http-token"), "sesame");
    for (String named : new String[] {other.toString(), data + "/none/http-token", "%", "%00"}) {
      assertThat(AdminToken.find(named, NODE)).as(named).isEmpty();
    }
  }
}
