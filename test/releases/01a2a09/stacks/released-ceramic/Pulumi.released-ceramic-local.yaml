encryptionsalt: v1:hfb30XdpqjQ=:v1:LuNtDvPivynpZLNj:xWLomErZAUTJH2bezV5DlMKwqAzpRg==
config:
  orrery:rootSecret:
    secure: v1:ksj0ECUAc4pIxnIE:KGEVEiF4FjxPkACBvcKXqFQKjaab7ky9Pkmk9sc1hioix38vqYDT5nB8v9YJsm6oP2y7sbI2u4KftxEuNFR08WD18noROOtfId3ij5nUEM4=
  orrery:experiment: released-ceramic.json
  orrery:target: local
