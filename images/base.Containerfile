# What compiled programs need to run, from the distribution's packages, and a user that is not root.
FROM ${NODE} AS libraries
RUN mkdir /libraries && dpkg-query --listfiles libatomic1 libc6 libgcc-s1 libstdc++6 | grep -v ^/usr/share | while read -r file; do \
      [ ! -f "$file" ] || cp --archive --parents "$file" /libraries || exit 1; \
    done

FROM scratch AS base
COPY --from=libraries /libraries/ /
COPY base/ /
# An empty folder for programs that want one; pods mount a volume over it.
WORKDIR /tmp
WORKDIR /
USER 65532:65532
