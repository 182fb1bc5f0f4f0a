/** The PostgreSQL version in the Containerfile's paths. Other versions are symlinked to that folder. */
const containerfileVersion = 15;

/** The libraries that PostgreSQL needs, and a shell, which it uses to check the versions of its programs. */
const libraries = `
  busybox-static dash tzdata
  libaudit1 libcap-ng0 libcap2 libcom-err2 libgcrypt20 libgpg-error0 libgssapi-krb5-2 libk5crypto3 libkeyutils1
  libkrb5-3 libkrb5support0 liblz4-1 liblzma5 libpam0g libpq5 libsasl2-2 libsystemd0 libtinfo6 libzstd1 zlib1g
`;

/** The PostgreSQL version of each distribution, and the libraries that differ between distributions. */
const releases = {
  "debian 12": {
    version: 15,
    libraries: `
      libffi8 libgmp10 libgnutls30 libhogweed6 libicu72 libidn2-0 libldap-2.5-0 libnettle8 libp11-kit0 libreadline8
      libssl3 libtasn1-6 libunistring2 libxml2
    `,
  },
  "debian 13": { version: 17, libraries: "libicu76 libldap2 libreadline8t64 libssl3t64 libxml2 libxxhash0" },
  "ubuntu 24.04": {
    version: 16,
    libraries: `
      libffi8 libgmp10 libgnutls30t64 libhogweed6t64 libicu74 libidn2-0 libldap2 libnettle8t64 libp11-kit0
      libreadline8t64 libssl3t64 libtasn1-6 libunistring5 libxml2
    `,
  },
  "ubuntu 26.04": {
    version: 18,
    libraries: "libicu78 libldap2 libnuma1 libreadline8t64 libssl3t64 liburing2 libxml2-16",
  },
};

/**
 * Returns the PostgreSQL image part for a distribution such as `debian 12`. Unknown distributions use the package names
 * of Debian 12.
 */
export function postgresPart(distribution: string) {
  const { version, libraries: own } = releases[distribution as keyof typeof releases] ?? releases["debian 12"];
  const packages = [
    `postgresql-${version}`,
    `postgresql-client-${version}`,
    ...`${libraries} ${own}`.trim().split(/\s+/),
  ];
  const folder = "usr/lib/postgresql";
  return {
    kind: "distribution" as const,
    packages,
    except: ["llvmjit.so", "llvmjit_types.bc", "bitcode"].map((name) => `${folder}/${version}/lib/${name}`),
    ...(version === containerfileVersion ? {} : { links: { [`${folder}/${containerfileVersion}`]: String(version) } }),
    to: "root",
  };
}
