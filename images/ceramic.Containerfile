# js-ceramic on Node.js; what prepares a peer is beside it. It ends on SIGINT only: its SIGTERM handler ends its metrics.
FROM ${NODE} AS node
COPY node_modules/ /node_modules/
# The first command restores node_modules/.bin, which the install script of sqlite3 needs to download its add-on. The last
# command fails if npm has skipped that script.
RUN npm rebuild --ignore-scripts && \
    npm_config_dangerously_allow_all_scripts=true npm rebuild sqlite3 --foreground-scripts && \
    node --eval 'require("sqlite3")'

FROM ${BASE}
COPY --from=node /usr/local/bin/node /usr/local/bin/node
COPY --from=node /node_modules/ /app/node_modules/
COPY app/ /app/
WORKDIR /app
ENV NODE_ENV=production
USER 65532:65532
STOPSIGNAL SIGINT
ENTRYPOINT ["/usr/local/bin/node", "/app/node_modules/@ceramicnetwork/cli/bin/ceramic.js"]
CMD ["daemon"]
