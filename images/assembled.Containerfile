# A user's Go program, distribution packages and local files, with busybox for the commands that these lack.
FROM ${BUILDER} AS assemble
COPY toolchain/link-alternatives.sh /
RUN touch /nothing && mkdir --parents /packages/partial /root-of-image/busybox && apt-get update && \
    apt-get -o Dir::State::status=/nothing -o Dir::Cache::archives=/packages --yes --no-install-recommends --download-only \
      install ${PACKAGES} && \
    find /packages -name '*.deb' | xargs -I {} dpkg-deb --extract {} /root-of-image && \
    find /packages -name '*.deb' | xargs sh /link-alternatives.sh /root-of-image
RUN apt-get install --yes busybox-static && cd /root-of-image && cp /bin/busybox busybox/ && \
    for command in $(busybox --list); do [ -e "busybox/$command" ] || ln -s busybox "busybox/$command"; done && \
    mkdir --parents bin usr/bin tmp && chmod 1777 tmp && \
    for path in ${INTERPRETERS}; do [ -L "$path" ] || [ -e "$path" ] || ln -s /busybox/busybox "$path"; done
${COMPILE}

FROM scratch
COPY --from=assemble /root-of-image/ /
${FILES}
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/busybox
WORKDIR /
USER 65532:65532
ENTRYPOINT ${ENTRYPOINT}
