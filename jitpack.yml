# Lets a project depend on a commit without a clone. See docs/setup.md.
jdk:
  - openjdk17
before_install:
  # The Maven that JitPack provides can be older than 3.8.
  - sdk install maven 3.9.9
  - sdk use maven 3.9.9
install:
  - .ci/jitpack
